/*
 * Gives the members of a twin the CPU and memory limits of their containers or systemd units, and says why a limit is left out.
 *
 * A *setup* is how one etcd is started, put together from its *parts*, such as a unit and its drop-ins (settings/setups.ts).
 */

import { least } from 'd3-array';
import { type Annotated, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { memberOf } from '../settings/claims.ts';
import { isOfEtcd } from '../settings/flags.ts';
import type { Limit, Resource } from '../settings/limits.ts';
import { type Setup, setupsOf } from '../settings/setups.ts';
import { RANCHER, startsIn } from '../settings/start.ts';
import { measuredCores, sharedMachineEvidence } from './machine.ts';

/** The values that a scenario accepts. */
const RANGES = {
  cpu: { min: 0.001, max: 1024, text: '0.001 to 1024 cores' },
  memory: { min: 64e6, max: 2 ** 40, text: '64 MB to 1024 GiB' },
};

interface SourcedLimit {
  readonly limit: Limit;
  readonly source: string;
}

export interface ClusterLimits {
  /** The settings `cpu.cores` and `memory-limit`, for the cluster if all members agree, and otherwise by member name. */
  readonly cpu: LimitSetting;
  readonly memory: LimitSetting;
  /** The limits that the twin lacks, each with the reason. */
  readonly unused: readonly (SourcedLimit & { readonly why: string; readonly isOverruled: boolean })[];
  readonly used: ReadonlySet<Limit>;
}

interface LimitSetting {
  readonly common?: Annotated | undefined;
  readonly ofMembers: ReadonlyMap<string, Annotated | undefined>;
}

export function limitsOf(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): ClusterLimits {
  const settings = inputsOfKind(parsedInputs, 'settings');
  const setups = setupsOf(settings);
  const obstacles = new Map<Limit, string | undefined>();
  for (const setup of setups)
    for (const { limit } of limitsInForce(setup)) obstacles.set(limit, obstacleTo(limit, setup, members));

  // A member has the lowest limit of its own setups. Without one, it is taken to be like all others. A log shows no limits.
  const telling = setups.filter((setup) => setup.form === 'command' || limitsInForce(setup).length > 0);
  const unnamed = telling.filter((setup) => memberOf(setup, members) === undefined);
  const used = new Set<Limit>();
  const lowestOf = (resource: Resource, candidates: readonly Setup[]): Annotated | undefined => {
    const usable = candidates
      .flatMap(limitsInForce)
      .filter(({ limit }) => limit.resource === resource && !obstacles.get(limit));
    const lowest = least(usable, ({ limit }) => limit.amount);
    for (const { limit } of usable) if (limit.amount === lowest!.limit.amount) used.add(limit);
    return lowest && read(writtenAmount(lowest.limit), `${limitText(lowest.limit)} in ${lowest.source}`);
  };
  const settingOf = (resource: Resource): LimitSetting => {
    // Even if no source names a member, the account of each source says which of its limits count.
    if (members.length === 0) return { common: lowestOf(resource, telling), ofMembers: new Map() };
    const ofMembers = new Map<string, Annotated | undefined>();
    const unseen: string[] = [];
    for (const member of members) {
      const own = telling.filter((setup) => memberOf(setup, members) === member);
      if (own.length + unnamed.length === 0) unseen.push(member.name);
      ofMembers.set(member.name, lowestOf(resource, [own, unnamed].find(({ length }) => length > 0) ?? telling));
    }
    const [first, ...others] = ofMembers.values();
    if (others.every((other) => other?.value === first?.value))
      return { common: first?.assumedFor(unseen), ofMembers: new Map() };
    for (const name of unseen) ofMembers.set(name, ofMembers.get(name)?.assumedFor([name]));
    return { ofMembers };
  };
  const [cpu, memory] = [settingOf('cpu'), settingOf('memory')];

  const unused = settings.flatMap(({ limits = [], source }) =>
    limits.flatMap((limit) => {
      if (used.has(limit) || limit.amount === Number.POSITIVE_INFINITY) return [];
      const obstacle = obstacles.get(limit);
      return { limit, source, why: obstacle ?? 'another setting overrules it', isOverruled: obstacle === undefined };
    }),
  );
  return { cpu, memory, unused, used };
}

/** Of two parts that set the same key, the later one counts. */
function limitsInForce({ parts }: Setup): readonly SourcedLimit[] {
  const files = parts.flatMap((part) => part.mergedFrom ?? part);
  const byKey = new Map<string, SourcedLimit>();
  for (const { limits = [], source } of files) {
    for (const { key } of limits) for (const old of byKey.keys()) if (old.startsWith(`${key} `)) byKey.delete(old);
    // One source may have a key twice, for a container and its pod.
    for (const limit of limits) byKey.set(`${limit.key} ${limit.value}`, { limit, source });
  }
  return [...byKey.values()].filter(({ limit }) => limit.amount !== Number.POSITIVE_INFINITY);
}

/** Why the twin cannot have this limit; undefined if it can. */
function obstacleTo(
  { resource, amount, isOfUnit }: Limit,
  setup: Setup,
  members: readonly MeasuredMember[],
): string | undefined {
  if (resource === undefined) return 'import does not read this kind of limit';
  if (isOfUnit && startsIn(setup.settings.command ?? '', setup.settings.variables).some((each) => each.hasOwnCgroup))
    return "etcd's container runs outside the unit's cgroup";
  if (Number.isNaN(amount)) return 'its value is not an absolute amount';
  // A backup job may have ETCD_ variables too, and a drop-in alone may belong to any unit.
  if (setup.form === 'variables' && ![...setup.flags.keys()].some(isOfEtcd))
    return 'no source shows that it applies to etcd';
  if (setup.usual === RANCHER) return 'it limits the whole server, not only etcd';
  const { min, max, text } = RANGES[resource];
  if (amount < min || amount > max) return `a scenario takes only ${text}`;
  if (resource === 'memory') return undefined;
  if (sharedMachineEvidence(members) !== undefined) return 'the members share the cores of one machine';
  const cores = measuredCores(members);
  return cores !== undefined && cores < amount ? `the metrics show that etcd uses fewer cores (${cores})` : undefined;
}

function writtenAmount({ resource, amount }: Limit): number | string {
  if (resource === 'cpu') return Number(amount.toPrecision(6));
  return amount % 2 ** 20 === 0 ? `${amount / 2 ** 20}MiB` : `${Math.round(amount / 1e3) / 1e3}MB`;
}

/** Such as `the limit cpu 100m`. */
export const limitText = ({ key, value }: Limit): string => `the limit ${key} ${value}`.trimEnd();
