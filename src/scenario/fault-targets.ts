/*
 * Reads and checks a fault's `target`: a member, a role (`leader` or `follower`), a zone, or a list of them.
 * A partition cuts its targets, one *side*, off from the hosts that its option `from` names: `peers`, `clients` or `all`.
 *
 * Example: if m4 and m5 are in the zone b, `target: b` means `target: m4, zone: true`.
 */

import { optionProblems, optionValues } from '../engine/index.ts';
import { LINK_OPTIONS, linksOf } from '../model/faults/bad-link.ts';
import { egressDelay } from '../model/faults/egress-delay.ts';
import type { FaultConfig } from '../model/faults/index.ts';
import { partition } from '../model/faults/partition.ts';
import { restartApiserver } from '../model/faults/restart-apiserver.ts';
import { listed } from '../words/list.ts';
import { type CheckContext, checkName } from './check-context.ts';
import type { Choices } from './choices.ts';
import type { KeyPath } from './path.ts';
import { clientHostNames, zoneOfHost } from './resolve-network.ts';
import type { FaultFile, ValidSections } from './schema.ts';

const ROLES: readonly string[] = ['leader', 'follower'];
/** The hint for a target of `restart-apiserver`. */
export const REMOVE_TARGET = 'remove it; to restart only one API server, give its number, as in apiserver: 1';

/** The zone of each member, by the member's name. */
function memberZones({ cluster, network = {} }: ValidSections): ReadonlyMap<string, string | undefined> {
  return new Map(cluster?.members?.map((member, i) => [member.name, zoneOfHost(network, member, i)]));
}

/** The hosts of the members and the clients, with their zones. */
export function placedHosts(
  file: ValidSections,
): readonly { readonly name: string; readonly zone: string | undefined }[] {
  const { topology = 'external', apiservers = 1 } = file.cluster ?? {};
  return [
    ...[...memberZones(file)].map(([name, zone]) => ({ name, zone })),
    ...clientHostNames({ topology, apiservers }).map((name, i) => ({
      name,
      zone: zoneOfHost(file.network ?? {}, { name }, i),
    })),
  ];
}

/** The targets as the model takes them, with the options that a zone implies. A member or a role wins over a zone of the same name. */
export function targetsOf(
  fault: FaultFile,
  file: ValidSections,
): Pick<FaultConfig, 'target' | 'otherTargets' | 'options'> {
  const zones = memberZones(file);
  const firstInZone = (name: string): string | undefined =>
    ROLES.includes(name) || zones.has(name) ? undefined : [...zones].find(([, zone]) => zone === name)?.[0];
  const written = [fault.target].flat();
  const [target, ...otherTargets] = written.map((name) => firstInZone(name) ?? name);

  let { options } = fault;
  if (written.some(firstInZone)) options = { ...options, zone: true };
  if (fault.action === partition.name && options['zone'] === true) options = { from: 'all', ...options };
  return { target: target!, ...(otherTargets.length > 0 && { otherTargets }), options };
}

/** The members and roles on the side of a fault's targets. Which zone a role stands for is not known before the run. */
export function sideOf(fault: FaultFile, file: ValidSections): readonly string[] {
  const { target, otherTargets = [], options } = targetsOf(fault, file);
  const targets = [target, ...otherTargets];
  if (fault.action !== partition.name || options['zone'] !== true) return targets;
  const zones = memberZones(file);
  const sharesZone = (name: string): boolean =>
    zones.get(name) !== undefined && targets.some((each) => zones.get(each) === zones.get(name));
  return [...targets, ...[...zones.keys()].filter((name) => sharesZone(name) && !targets.includes(name))];
}

/** @param path of the fault's `target` */
export function checkTargets(context: CheckContext, fault: FaultFile, path: KeyPath): void {
  const { file, choices, add } = context;
  const declared = choices.faults.find(({ name }) => name === fault.action);
  const isList = typeof fault.target !== 'string';
  if (isList && declared !== undefined && declared.cutOffMembers === undefined) {
    add({
      path,
      message: `expected one target for ${fault.action}, found a list`,
      hint: 'write one fault for each member',
    });
    return;
  }
  if (context.members === undefined) return;

  // Each name exists, and occurs once.
  const zoneOf = memberZones(file);
  const members = [...ROLES, ...zoneOf.keys()];
  const takesZone = declared?.isZoneWide && (declared.linkOf === undefined || 'peer' in fault.options);
  const zones = takesZone ? [...zoneOf.values()].filter((zone) => zone !== undefined) : [];
  const names = [fault.target].flat();
  for (const [i, name] of names.entries()) {
    const at = isList ? [...path, i] : path;
    const what = zones.length > 0 ? 'member or zone with members' : 'member';
    const hint = targetHint(name, declared, zoneOf);
    const advise = hint === undefined ? undefined : () => ({ hint });
    if (!checkName(context, { path: at, name, what, known: [...members, ...zones], advise })) return;
    if (name !== 'follower' && names.indexOf(name) < i) {
      add({ path: at, message: `expected each target once, found "${name}" a second time`, hint: 'remove it' });
    }
  }

  // Zones and members must not be mixed.
  const zoneCount = names.filter((name) => !members.includes(name)).length;
  if (zoneCount > 0 && (zoneCount < names.length || fault.options['zone'] === false)) {
    const found = zoneCount < names.length ? 'both' : 'a zone with zone: false';
    add({ path, message: `expected either zones or members, found ${found}`, hint: 'list the members by name' });
  }

  // A partition must leave a member or a client on the other side.
  const side = sideOf(fault, file);
  const { from = 'peers', zone } = targetsOf(fault, file).options;
  const { topology, apiservers = 1 } = file.cluster ?? {};
  const clientZones = Array.from({ length: apiservers }, (_, i) =>
    zoneOfHost(file.network ?? {}, { name: `client${i + 1}` }, i),
  );
  const hasClientOutside =
    topology === 'stacked' ? !zone && from === 'clients' : !zone || clientZones.some((each) => !zones.includes(each!));
  if (side.length > 1 && side.length >= zoneOf.size && (from === 'peers' || !hasClientOutside)) {
    add({
      path,
      message: 'expected somebody on the other side of the partition, found nobody',
      hint: 'name only one of the two sides',
    });
  }
}

/** Checks the options with which `egress-delay` and `packet-loss` choose links. @param path of the fault */
export function checkLink({ file, add }: CheckContext, fault: FaultFile, path: KeyPath): void {
  const { target, options } = targetsOf(fault, file);
  const { peer, direction, zone } = options;
  if (peer === undefined) {
    for (const key of ['direction', 'zone'].filter((each) => each in fault.options)) {
      const hint = `name the other end of the link with peer, or remove ${key}: the fault then applies to all that the target sends`;
      add({
        path: [...path, key],
        atKey: true,
        message: `expected ${key} only together with peer, found no peer`,
        hint,
      });
    }
    return;
  }

  if (fault.action === egressDelay.name && !('delay' in fault.options || 'jitter' in fault.options)) {
    const hint = "give the link's one-way delay, such as delay: 80ms";
    add({ path, message: 'has no effect without delay or jitter', hint, isWarning: true });
  }

  // Which member a role stands for is not known before the run. An unknown peer has been reported already.
  const hosts = placedHosts(file);
  const written = { peer, direction, zone };
  const isKnown = hosts.some(({ name, zone }) => peer === name || peer === zone);
  if (ROLES.includes(target) || !isKnown || optionProblems(LINK_OPTIONS, written).length > 0) return;
  if (linksOf(hosts, target, optionValues(LINK_OPTIONS, written))?.length === 0) {
    const message = `expected a machine other than the target's, found only that of ${target}`;
    add({ path: [...path, 'peer'], message, hint: 'name another member or zone, or leave peer out' });
  }
}

/** The hint for a target that the fault does not take, if it is a zone or an API server. */
function targetHint(
  name: string,
  fault: Choices['faults'][number] | undefined,
  zoneOf: ReadonlyMap<string, string | undefined>,
): string | undefined {
  if (fault === restartApiserver) return REMOVE_TARGET;
  if (/api-?server/i.test(name))
    return 'a target is an etcd member; for an API server, use action: restart-apiserver without a target';
  const members = [...zoneOf.keys()].filter((member) => zoneOf.get(member) === name);
  if (members.length === 0) return undefined;
  const forMembers = `write this fault for ${members.length > 1 ? 'each of ' : ''}${listed(members)}`;
  if (fault?.linkOf !== undefined)
    return `${name} is a zone, so name the other end of its links with peer, or ${forMembers}`;
  return `${name} is a zone, which only power-off and partition take, and egress-delay or packet-loss with a peer; use action: power-off to lose the whole zone, or ${forMembers}`;
}
