/*
 * Keeps fault plug-ins of the first release working, by adding the methods that members and the network had then. They are built
 * on `member.disturb(changes)` and `network.block(...)`, each of which returns a function that undoes its effect.
 */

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

/** The methods that a fault could call on a member in the first release. */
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

/** The method with which a fault ended a `block` in the first release. */
export interface EarlierNetwork {
  unblock(from: string, to: string): void;
}

/** Adds the earlier methods to all that a fault can act on. */
export function withEarlierMethods(env: FaultEnv): FaultEnv & { readonly network: NetworkApi & EarlierNetwork } {
  for (const member of env.members) extend(member);
  return { ...env, network: earlierNetwork(env) };
}

/** Adds the methods to the member itself, not to a wrapper, since faults compare members by identity. */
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

/** The functions that undo active blocks: by run, which its list of members identifies, and then by `from->to`. */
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
