import type { DisturbedSettings } from '../engine/index.js';
import type { MemberCondition } from '../model/etcd/condition.js';
import type { Member } from '../model/etcd/index.js';
import type { FaultEnv } from '../model/faults/index.js';
import type { NetworkApi } from '../model/network/index.js';

/** What happens to the messages that a member sends. */
interface EarlierDisturbance {
  readonly lossRatio: number;
  readonly duplicateRatio: number;
  readonly reorderRatio: number;
  readonly maxDelayUs: number;
}

/** What members could do for a fault in 123462c4. Today, `disturb` does all of this, and overlapping faults stay apart. */
export interface EarlierMember {
  pause(): void;
  resume(): void;
  slowDisk(factor: number, extraUs: number): void;
  driftClock(rate: number): void;
  failDisk(fails: boolean): void;
  crashTorn(kept: (entries: number) => number): void;
  disturbMessages(disturbance: EarlierDisturbance): void;
  readonly messageDisturbance: EarlierDisturbance;
}

/** What else the network could do. Today, `block` returns a function that ends it. */
export interface EarlierNetwork {
  unblock(from: string, to: string): void;
}

/** Adds the earlier methods to all that a fault can act on. */
export function withEarlierMethods(env: FaultEnv): FaultEnv & { readonly network: NetworkApi & EarlierNetwork } {
  for (const member of env.members) extend(member);
  return { ...env, network: earlierNetwork(env) };
}

/** The members themselves get the methods, since faults compare members. */
function extend(member: Member): void {
  if ('slowDisk' in member) return;
  const ends = new Map<string, () => void>();
  /** Replaces an earlier change of the same kind. */
  const change = (kind: string, changes: DisturbedSettings<MemberCondition> | undefined): void => {
    const before = ends.get(kind);
    ends.delete(kind);
    if (changes !== undefined) ends.set(kind, member.disturb(changes));
    before?.();
  };
  const methods: EarlierMember = {
    pause: () => change('pause', { isPaused: true }),
    resume: () => change('pause', undefined),
    slowDisk: (fsyncFactor, fsyncExtraUs) => change('disk', { fsyncFactor, fsyncExtraUs }),
    driftClock: (clockRate) => change('clock', { clockRate }),
    failDisk: (fails) => change('failing disk', fails ? { diskFails: true } : undefined),
    crashTorn(kept) {
      const end = member.tearWrite(kept);
      member.crash();
      end();
    },
    disturbMessages({ lossRatio, duplicateRatio, reorderRatio, maxDelayUs }) {
      change('messages', {
        messageLossRatio: lossRatio,
        messageCopyRatio: duplicateRatio,
        messageCopyDelayUs: maxDelayUs,
        messageLateRatio: reorderRatio,
        messageLateDelayUs: maxDelayUs,
      });
    },
    get messageDisturbance() {
      const { messageLossRatio, messageCopyRatio, messageLateRatio, ...delays } = member.condition;
      return {
        lossRatio: messageLossRatio,
        duplicateRatio: messageCopyRatio,
        reorderRatio: messageLateRatio,
        maxDelayUs: Math.max(delays.messageCopyDelayUs, delays.messageLateDelayUs),
      };
    },
  };
  Object.defineProperties(member, Object.getOwnPropertyDescriptors(methods));
}

/** How to end what faults block, by `from->to`. */
const blocks = new WeakMap<readonly Member[], Map<string, (() => void)[]>>();

function earlierNetwork({ network, members }: FaultEnv): NetworkApi & EarlierNetwork {
  const ends = blocks.get(members) ?? new Map<string, (() => void)[]>();
  blocks.set(members, ends);
  const endsOf = (from: string, to: string): (() => void)[] => ends.get(`${from}->${to}`) ?? [];
  const block: typeof network.block = (from, to, traffic) => {
    const end = network.block(from, to, traffic);
    ends.set(`${from}->${to}`, [...endsOf(from, to), end]);
    return end;
  };
  const unblock = (from: string, to: string): void => {
    for (const end of endsOf(from, to)) end();
    ends.delete(`${from}->${to}`);
  };
  return Object.create(network, { block: { value: block }, unblock: { value: unblock } });
}
