import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel } from '../../../model/client/channel.js';
import type { EtcdClient } from '../../../model/client/index.js';
import { call, type RealProgram } from './client.js';
import type { WallClockSimulator } from './clock.js';
import { eventOf, watchStream } from './etcd-grpc.js';

interface Watcher {
  readonly program: RealProgram;
  readonly dialled: Promise<Channel>;
  readonly simulator: WallClockSimulator;
}

type Watch = EtcdClient['watch'];

const RETRY_MS = 100;

/** Watches on a stream of its own, at the member that the balancer picks. If the stream breaks, it resumes after the last event. */
export function openWatch(
  { program, dialled, simulator }: Watcher,
  options: Parameters<Watch>[0],
  handlers: Parameters<Watch>[1],
): ReturnType<Watch> {
  let { startRevision = 0 } = options;
  let stream: ReturnType<typeof watchStream> | undefined;
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    stream?.cancel();
  };
  const follow = (member: string): Promise<unknown> => {
    const opened = watchStream(program.connectionTo(member), { ...options, startRevision }, (reply) => {
      const revision = Number(reply.header.revision);
      const events = reply.events.map(eventOf);
      if (isOver) return;
      if (reply.canceled) {
        cancel();
        simulator.resume(() => handlers.canceled?.(Number(reply.compactRevision)));
      } else if (reply.created) {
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
    for (const channel = await dialled; !isOver; await sleep(RETRY_MS)) {
      const picked = await call(channel, { kind: 'status' }, 1e6);
      if (picked.kind !== 'error' && !isOver) await follow(picked.header.member);
    }
  };
  void keepOpen();
  return { cancel };
}
