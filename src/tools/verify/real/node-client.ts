/*
 * An etcd client with which the simulator's workloads call real members: grpc-js, with the simulator's own channel and balancer.
 *
 * Unary calls go through the channel. Watches and keep-alives use direct connections of the *program* (the client process) to the
 * member that the balancer picks. Workloads run on the simulator's event loop, so callbacks go through `simulator.resume`.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { connectivityState } from '@grpc/grpc-js';
import { CLIENT_ERRORS, type LeaseResponse } from '../../../model/api/index.ts';
import type { Channel } from '../../../model/client/channel.ts';
import type { EtcdClient } from '../../../model/client/index.ts';
import { LeaseStream, type Renewal } from '../../../model/client/lease-stream.ts';
import { call, type RealProgram } from './client.ts';
import type { WallClockSimulator } from './clock.ts';
import { eventOf, outcomeOf, type Reply } from './etcd-grpc.ts';
import type { RealClient } from './go-driver.ts';

interface ClientParts {
  readonly program: RealProgram;
  readonly channel: Channel;
  readonly simulator: WallClockSimulator;
  /** Whether the client closes its watches on a member that begins to shut down, so that they do not delay the shutdown. */
  readonly isObserver: boolean;
}

type Watch = EtcdClient['watch'];

const RETRY_MS = 100;

export function nodeClient(parts: ClientParts): RealClient {
  const { channel } = parts;
  const leases = leaseStream(parts);
  return {
    dialled: new Promise<void>((up) => channel.whenReady(up)),
    call: (request, timeoutUs) => call(channel, request, timeoutUs),
    watch: (options, handlers) => openWatch(parts, options, handlers),
    keepAlive: (leaseId, handlers) => leases.add(leaseId, handlers),
  };
}

/** Finds out which member the balancer picks, by sending status calls until one succeeds. */
async function pickMember(channel: Channel): Promise<string> {
  for (; ; await sleep(RETRY_MS)) {
    const picked = await call(channel, { kind: 'status' }, 1e6);
    if (picked.kind !== 'error') return picked.header.member;
  }
}

/** The simulator's own code for keep-alives, on a real stream. */
function leaseStream({ program, channel, simulator }: ClientParts): LeaseStream<Renewal> {
  return new LeaseStream({
    simulator,
    newCall: (request, { done: ended }) => ({ request, ended }),
    async open({ message, ended }, opened) {
      const stream = program.openStream(await pickMember(channel), 'LeaseKeepAlive', true);
      stream.on('data', (reply: Reply) => {
        const response = outcomeOf({ kind: 'lease-keep-alive', leaseId: 0 }, reply, program.names);
        simulator.resume(() => message(response as LeaseResponse));
      });
      simulator.resume(() => opened(({ request }) => stream.write(request)));
      await new Promise((over) => stream.on('error', over).on('end', over));
      simulator.resume(() => ended(CLIENT_ERRORS.transportClosing));
    },
  });
}

/** Watches on a stream of its own, at the member that the balancer picks. If the stream breaks, it resumes after the last event. */
function openWatch(
  { program, channel, simulator, isObserver }: ClientParts,
  options: Parameters<Watch>[0],
  handlers: Parameters<Watch>[1],
): ReturnType<Watch> {
  let { startRevision = 0 } = options;
  let stream: ReturnType<RealProgram['openStream']> | undefined;
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    stream?.cancel();
  };
  const watchUntilClosed = (member: string): Promise<unknown> => {
    const opened = program.openStream(member, 'Watch', options.requiresLeader ?? false);
    opened.write({ create: { ...options, startRevision } });
    opened.on('data', (reply: Reply) => {
      const revision = Number(reply.header.revision);
      const events = reply.events.map(eventOf);
      if (isOver) return;
      if (reply.canceled) {
        cancel();
        simulator.resume(() => handlers.canceled?.(Number(reply.compactRevision)));
      } else if (reply.created) {
        const channel = program.connectionTo(member).getChannel();
        if (isObserver) channel.watchConnectivityState(connectivityState.READY, Infinity, () => opened.cancel());
        startRevision ||= revision + 1;
        simulator.resume(() => handlers.created?.(revision));
      } else if (events.length > 0) {
        startRevision = events.at(-1)!.kv.modRevision + 1;
        simulator.resume(() => handlers.events(events, revision));
      }
    });
    stream = opened;
    return new Promise((ended) => opened.on('error', ended).on('end', ended));
  };
  const keepOpen = async (): Promise<void> => {
    for (; !isOver; await sleep(RETRY_MS)) {
      const member = await pickMember(channel);
      if (!isOver) await watchUntilClosed(member);
    }
  };
  void keepOpen();
  return { cancel };
}
