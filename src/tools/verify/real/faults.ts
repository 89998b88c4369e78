/*
 * Injects a scenario's faults into real etcd processes during a *trial* (a run on real servers): with signals, with etcd's
 * maintenance API, or by changing the emulated network. Each fault has the name and the options of its simulated counterpart.
 *
 * A *cut* blocks traffic from one host to another. `programHosts` are the hosts of the API servers or other clients.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type OptionDeclarations, type OptionValues, optionValues } from '../../../engine/index.js';
import { compact } from '../../../model/faults/compact.js';
import type { FaultConfig } from '../../../model/faults/config.js';
import { crash } from '../../../model/faults/crash.js';
import { type Cut, cutLink, cutsAround } from '../../../model/faults/cut-link.js';
import { defragment } from '../../../model/faults/defragment.js';
import { egressDelay } from '../../../model/faults/egress-delay.js';
import { type Fault, NO_LEADER } from '../../../model/faults/fault.js';
import { faults } from '../../../model/faults/index.js';
import { moveLeader } from '../../../model/faults/move-leader.js';
import type { Flags } from '../../../model/faults/operator.js';
import { packetLoss } from '../../../model/faults/packet-loss.js';
import { partition, partitionCuts } from '../../../model/faults/partition.js';
import { pause } from '../../../model/faults/pause.js';
import { powerOff } from '../../../model/faults/power-off.js';
import { restartMember } from '../../../model/faults/restart.js';
import { rollingRestart } from '../../../model/faults/rolling-restart.js';
import { stop } from '../../../model/faults/stop.js';
import { resolveTargets } from '../../../model/faults/targets.js';
import { sleepUntil, until } from './clock.js';
import type { RealCluster, RealMember } from './etcd-cluster.js';
import type { Topology } from './links.js';
import type { RealWorkload } from './workload.js';

/** What real faults act on. */
interface FaultEnv {
  readonly cluster: RealCluster;
  readonly topology: Topology;
  readonly workload: Partial<RealWorkload>;
  /** Adds a line to the trial's timeline. */
  readonly note: (text: string) => void;
}

type EndFault = () => void | Promise<void>;
/** @returns a function that ends the fault; for a one-off operation such as a restart, the promise of its completion */
type Injection<Options> = (
  env: FaultEnv & { readonly targets: readonly string[] },
  target: RealMember,
  options: Options,
) => EndFault | Promise<void>;

/** Pairs the name of a simulated fault with its real implementation, which gets the same parsed options. */
function realFault<Declared extends OptionDeclarations>(
  fault: Fault<Declared>,
  inject: Injection<OptionValues<Declared>>,
) {
  const withOptions: Injection<FaultConfig['options']> = (env, target, written) =>
    inject(env, target, optionValues((fault.options ?? {}) as Declared, written));
  return [fault.name, withOptions] as const;
}

/** A restart has no timeout: like an operator, it waits until the member is back. */
const WAIT_FOREVER = { patienceMs: Number.POSITIVE_INFINITY, everyMs: 50 } as const;
const OPERATION_TIMEOUT_US = 600e6;

/** The faults that can be injected for real, by name. */
export const REAL_FAULTS: ReadonlyMap<string, Injection<FaultConfig['options']>> = new Map([
  realFault(crash, (_, target) => target.takeDown('SIGKILL')),
  realFault(stop, (_, target) => target.takeDown('SIGTERM')),
  realFault(pause, (_, target) => target.pause()),
  realFault(powerOff, (env, target, { zone }) => {
    const { cluster, topology, workload } = env;
    // Find what loses power: the target's host with any API server on it, or its whole zone.
    const colocatedApiservers = topology.programHosts.flatMap((host, i) => (host === target.name ? [i] : []));
    const site = zone ? topology.zones[target.name]! : { members: [target.name], apiservers: colocatedApiservers };
    const members = cluster.members.filter(({ name }) => site.members.includes(name));
    const apiservers = workload.switchOff === undefined ? [] : site.apiservers;
    const hosts = topology.network.hosts.map(({ name }) => name);
    const poweredOffHosts = new Set([...site.members, ...apiservers.map((i) => topology.programHosts[i]!)]);
    // Cut the links before the kill, or peers would see the kernel close the connections, which a power failure does not do.
    const cutsOf = (host: string) =>
      cutsAround(
        host,
        hosts.filter((other) => other !== host),
        { from: 'all', direction: 'both' },
      );
    const reconnect = cut(env, [...poweredOffHosts].flatMap(cutsOf));
    const starts = members.map((member) => member.takeDown('SIGKILL'));
    const switchOn = combined(apiservers.map((i) => workload.switchOff!(i)));
    return async () => {
      for (const { name } of members) await cluster.parts.network.reboot(name);
      reconnect();
      await Promise.all(starts.map((start) => start()));
      switchOn();
    };
  }),
  realFault(partition, (env, _, options) => {
    const { members, network, zones, programHosts } = env.topology;
    const clientHosts = network.hosts.slice(members.length).map(({ name }) => name);
    const hostsInZone = (name: string) => [
      ...zones[name]!.members,
      ...zones[name]!.apiservers.map((i) => programHosts[i]!),
    ];
    const side = options.zone ? [...new Set(env.targets.flatMap(hostsInZone))] : env.targets;
    return cut(env, partitionCuts(side, { memberHosts: members, clientHosts }, options));
  }),
  realFault(cutLink, (env, target, { peer, direction }) => {
    const { members } = env.topology;
    const next = members[(members.indexOf(target.name) + 1) % members.length]!;
    return cut(env, cutsAround(target.name, [peer ?? next], { from: 'peers', direction }));
  }),
  realFault(packetLoss, ({ cluster }, { name }, { ratio }) =>
    cluster.parts.network.change({ kind: 'egress', host: name, changes: { lossRatio: ratio } }),
  ),
  realFault(egressDelay, ({ cluster }, { name }, changes) =>
    cluster.parts.network.change({ kind: 'egress', host: name, changes }),
  ),
  realFault(restartMember, async (env, target, flags) => {
    const restarted = restart(env, target, flags);
    // A restart also ends earlier crashes and stops that have no duration.
    await Promise.all([restarted, ...target.endedByRestart.splice(0).map((end) => end())]);
  }),
  realFault(rollingRestart, async (env, target, { pauseUs, ...flags }) => {
    const { members } = env.cluster;
    const first = members.indexOf(target);
    for (const member of [...members.slice(first), ...members.slice(0, first)]) {
      if (member !== target) await sleep(pauseUs / 1000);
      await restart(env, member, flags);
    }
  }),
  realFault(moveLeader, async ({ cluster }, target) => {
    if (cluster.leader === undefined) throw new Error(NO_LEADER);
    await cluster.leader.ask('MoveLeader', { targetID: target.id }, OPERATION_TIMEOUT_US);
  }),
  realFault(defragment, async (_, target) => {
    await target.ask('Defragment', {}, OPERATION_TIMEOUT_US);
  }),
  realFault(compact, async (_, target) => {
    const { revision } = (await target.ask('Status')).header;
    await target.ask('Compact', { revision, physical: true }, OPERATION_TIMEOUT_US);
  }),
]);

/** Blocks the links. @returns a function that restores them */
function cut({ cluster }: FaultEnv, cuts: readonly Cut[]): () => void {
  return combined(cuts.map((link) => cluster.parts.network.change({ kind: 'block', ...link })));
}

function combined(endings: readonly (() => void)[]): () => void {
  return () => {
    for (const end of endings) end();
  };
}

/** Sends SIGTERM, starts the member again, and waits until it has what was committed by then. */
async function restart(
  { cluster, note }: FaultEnv,
  member: RealMember,
  { version: _, ...flags }: Flags,
): Promise<void> {
  member.raft = {
    ...member.raft,
    ...Object.fromEntries(Object.entries(flags).filter(([, value]) => value !== undefined)),
  };
  await member.end('SIGTERM');
  note(`${member.name} has stopped`);
  member.start();
  await until('a leader', async () => (await member.ask('Status')).leader !== '0', WAIT_FOREVER);
  const committed = Number((await cluster.leader?.ask('Status').catch(() => undefined))?.raftIndex ?? 0);
  await until('the log', async () => Number((await member.ask('Status')).raftAppliedIndex) >= committed, WAIT_FOREVER);
}

/** One injection of a fault. */
export interface RealAttempt {
  /** etcd's error, if the operation has failed. */
  error?: string;
}

/**
 * Injects one fault of a scenario at its time, and ends it after `forUs`. With `everyUs`, this repeats until the process exits.
 *
 * @param onInjected is called at each injection
 */
export async function inject(
  env: FaultEnv,
  fault: FaultConfig,
  startUs: number,
  onInjected: (attempt: RealAttempt) => void,
): Promise<void> {
  const { action, target, otherTargets = [], atUs, everyUs, forUs, options } = fault;
  const { cluster, note } = env;
  const injectOnce = async (dueUs: number): Promise<void> => {
    const found = resolveTargets([target, ...otherTargets], cluster.members, (members, each) =>
      resolveTarget({ members, leader: cluster.leader }, each),
    );
    const targets = found.map(({ name }) => name);
    const [member] = found;
    if (member === undefined) return note(`${action}: there is no ${target}`);
    const attempt: RealAttempt = {};
    onInjected(attempt);
    note(`${action}: ${targets.join(', ')}`);
    const effect = REAL_FAULTS.get(action)!({ ...env, targets }, member, options);
    if (typeof effect !== 'function') {
      await effect.catch(({ message }: Error) => {
        attempt.error = message;
        note(`${action} of ${member.name} fails: ${message}`);
      });
    } else if (forUs > 0) {
      await sleepUntil(dueUs + forUs);
      await effect();
    } else {
      // A fault without a duration lasts until the end of the trial, or for some faults until the member is restarted.
      if (faults.find(({ name }) => name === action)!.endedBy === 'restart') member.endedByRestart.push(effect);
      return;
    }
    note(`${action} ends: ${targets.join(', ')}`);
  };
  const repeatFrom = async (dueUs: number): Promise<void> => {
    await sleepUntil(dueUs);
    await Promise.all([injectOnce(dueUs), everyUs > 0 && repeatFrom(dueUs + everyUs)]);
  };
  await repeatFrom(startUs + atUs);
}

function resolveTarget(
  { members, leader }: Pick<RealCluster, 'members' | 'leader'>,
  target: string,
): RealMember | undefined {
  if (target === 'leader') return leader;
  return members.find(({ name, role }) => (target === 'follower' ? role?.role === target : name === target));
}
