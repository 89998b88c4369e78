import { setTimeout as sleep } from 'node:timers/promises';
import { connectivityState } from '@grpc/grpc-js';
import { CLIENT_ERRORS, type LeaseResponse } from '../../../model/api/index.js';
import type { Channel } from '../../../model/client/channel.js';
import type { EtcdClient } from '../../../model/client/index.js';
import { LeaseStream, type Renewal } from '../../../model/client/lease-stream.js';
import { call, type RealProgram } from './client.js';
import type { WallClockSimulator } from './clock.js';
import { eventOf, openStream, outcomeOf, type Reply } from './etcd-grpc.js';
import type { RealClient } from './go-driver.js';

interface Owner {
  readonly program: RealProgram;
  readonly channel: Channel;
  readonly simulator: WallClockSimulator;
  /** Whether it leaves a member that shuts down, so that its watches do not delay that. */
  readonly isObserver: boolean;
}

type Watch = EtcdClient['watch'];

const RETRY_MS = 100;

/** A client that consists of grpc-js and the simulator's own balancer. */
export function nodeClient(owner: Owner): RealClient {
  const { channel } = owner;
  const leases = leaseStream(owner);
  return {
    dialled: new Promise<void>((up) => channel.whenReady(up)),
    call: (request, timeoutUs) => call(channel, request, timeoutUs),
    watch: (options, handlers) => openWatch(owner, options, handlers),
    keepAlive: (leaseId, handlers) => leases.add(leaseId, handlers),
  };
}

/** The member that the balancer picks, if it responds. */
async function pick(channel: Channel): Promise<string> {
  for (; ; await sleep(RETRY_MS)) {
    const picked = await call(channel, { kind: 'status' }, 1e6);
    if (picked.kind !== 'error') return picked.header.member;
  }
}

/** The simulator's own code for keep-alives, on a real stream. */
function leaseStream({ program, channel, simulator }: Owner): LeaseStream<Renewal> {
  return new LeaseStream({
    simulator,
    newCall: (request, ended) => ({ request, ended }),
    async open({ message, ended }, opened) {
      const stream = openStream(program.connectionTo(await pick(channel)), 'LeaseKeepAlive', true);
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
  { program, channel, simulator, isObserver }: Owner,
  options: Parameters<Watch>[0],
  handlers: Parameters<Watch>[1],
): ReturnType<Watch> {
  let { startRevision = 0 } = options;
  let stream: ReturnType<typeof openStream> | undefined;
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    stream?.cancel();
  };
  const follow = (member: string): Promise<unknown> => {
    const opened = openStream(program.connectionTo(member), 'Watch', options.requiresLeader ?? false);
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
      const member = await pick(channel);
      if (!isOver) await follow(member);
    }
  };
  void keepOpen();
  return { cancel };
}
