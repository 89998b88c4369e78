/*
 * Checks a scenario's `network` section: host names, links, netem settings, and the RTTs between zones, which are in µs. In a
 * `CheckContext`, `file` has the scenario's parsed values, and `add` reports a problem.
 */

import { effectiveLossRatio } from '../model/network/correlated-loss.ts';
import type { NetemConfig } from '../model/network/types.ts';
import { listed } from '../words/list.ts';
import { type CheckContext, checkName } from './check-context.ts';
import type { NetworkFile } from './network.ts';
import type { KeyPath } from './path.ts';
import { betweenZones, MONITOR_HOST, matrixEntry } from './resolve-network.ts';

export function checkNetwork(context: CheckContext): void {
  const { file, hosts } = context;
  const network = file.network;
  checkZones(context);
  if (network === undefined) return;
  checkNetems(context, network);
  if (hosts === undefined) return;
  for (const name of Object.keys(network.hosts ?? {})) {
    checkName(context, { path: ['network', 'hosts', name], atKey: true, name, what: 'host', known: hosts });
  }
  checkLinks(context, network, hosts);
}

function checkLinks(context: CheckContext, network: Partial<NetworkFile>, hosts: readonly string[]): void {
  const seen = new Set<string>();
  for (const [i, { from, to }] of (network.links ?? []).entries()) {
    const path: KeyPath = ['network', 'links', i];
    checkName(context, { path: [...path, 'from'], name: from, what: 'host', known: hosts });
    checkName(context, { path: [...path, 'to'], name: to, what: 'host', known: hosts });
    const complain = (at: KeyPath, message: string, hint: string) => context.add({ path: at, message, hint });
    if (from === to)
      complain([...path, 'to'], `expected a host other than ${from}, found ${to}`, 'a link connects two hosts');
    if (seen.has(`${from}->${to}`)) {
      complain(path, `expected each link once, found ${from} -> ${to} a second time`, 'put both settings into one');
    }
    seen.add(`${from}->${to}`);
  }
}

function checkNetems(context: CheckContext, network: Partial<NetworkFile>): void {
  const check = (path: KeyPath, netem: NetemConfig | undefined) => {
    if (netem === undefined) return;
    warnOfClampedJitter(context, path, netem);
    warnOfRemovedLoss(context, path, netem);
  };
  check(['network', 'members', 'egress'], network.members?.egress);
  check(['network', 'clients', 'egress'], network.clients?.egress);
  for (const [name, host] of Object.entries(network.hosts ?? {})) {
    check(['network', 'hosts', name, 'egress'], host.egress);
  }
  for (const [i, link] of (network.links ?? []).entries()) check(['network', 'links', i], link.netem);
}

function warnOfClampedJitter(context: CheckContext, path: KeyPath, { jitterUs, delayUs }: NetemConfig): void {
  if (jitterUs <= delayUs) return;
  const message = `jitter of ${jitterUs / 1000}ms exceeds the delay of ${delayUs / 1000}ms`;
  const hint = 'netem clamps negative delays to 0, so the mean is higher than the delay';
  context.add({ path: [...path, 'jitter'], message, hint, isWarning: true });
}

/** Below this loss ratio, the estimate of the effective loss is too rough to quote. */
const MIN_QUOTED_LOSS = 0.0001;

function warnOfRemovedLoss(context: CheckContext, path: KeyPath, netem: NetemConfig): void {
  if (netem.lossCorrelation === 0) return;
  const lost = effectiveLossRatio(netem);
  if (lost >= netem.lossRatio / 2) return;
  const percent = (ratio: number, digits = 6): string => `${Number((100 * ratio).toPrecision(digits))}%`;
  const amount = lost < MIN_QUOTED_LOSS ? 'hardly any packet is' : `only about ${percent(lost, 1)} of the packets are`;
  context.add({
    path: [...path, 'loss-correlation'],
    message: `with a correlation of ${percent(netem.lossCorrelation)}, ${amount} lost, instead of ${percent(netem.lossRatio)}`,
    hint: "Linux's netem has the same weakness; for bursts of loss, write loss: { p: 1%, r: 20% } without a correlation",
    isWarning: true,
  });
}

/** A setting that puts hosts into a zone. */
interface ZoneUse {
  readonly zone: string;
  readonly path: KeyPath;
}

function checkZones(context: CheckContext): void {
  const { file, hosts, members, add, isInvalid } = context;
  if (isInvalid('network.zones')) return;
  const zones = file.network?.zones;
  const rtt = zones?.rtt ?? {};

  // Collect every setting that names a zone.
  const uses = (zones?.spread ?? []).map((zone, i): ZoneUse => ({ zone, path: ['network', 'zones', 'spread', i] }));
  for (const [i, { zone }] of (members ?? []).entries()) {
    if (zone !== undefined) uses.push({ zone, path: ['cluster', 'members', i, 'zone'] });
  }
  for (const [name, { zone }] of Object.entries(file.network?.hosts ?? {})) {
    if (zone !== undefined) uses.push({ zone, path: ['network', 'hosts', name, 'zone'] });
  }
  for (const [host, zone] of Object.entries(zones?.of ?? {})) {
    const path: KeyPath = ['network', 'zones', 'of', host];
    uses.push({ zone, path });
    if (hosts) checkName(context, { path, atKey: true, name: host, what: 'host', known: hosts });
  }
  if (zones !== undefined && uses.length > 0) checkHostsWithoutZone(context);

  checkJitterAndLoss(context, uses);

  // `rtt` is one value for all pairs of zones, or a matrix that must cover the zones in use.
  if (typeof rtt === 'number') {
    checkUniformRtt(context, uses);
    return;
  }
  const known = [...new Set([...Object.keys(rtt), ...Object.values(rtt).flatMap((row) => Object.keys(row))])];
  const inUse = uses.filter(({ zone, path }) => {
    if (known.length > 0) return checkName(context, { path, name: zone, what: 'zone', known });
    const hint = 'write network: {zones: {rtt: {a: {b: 2ms}}}}';
    add({ path, message: `expected an RTT for zone "${zone}", found no RTT matrix`, hint });
    return false;
  });
  checkSymmetry(context, rtt);
  checkPairs(context, rtt, [...new Set(inUse.map(({ zone }) => zone))]);
}

/** Warns of hosts without a zone. Their RTT to every zone is 0, which is impossible for a real host. */
function checkHostsWithoutZone({ file: { network }, hosts = [], members = [], add, isInvalid }: CheckContext): void {
  if (network?.zones?.spread !== undefined || isInvalid('network.hosts')) return;
  const zoneOf = (host: string): string | undefined =>
    network?.hosts?.[host]?.zone ?? network?.zones?.of?.[host] ?? members.find(({ name }) => name === host)?.zone;
  const unplaced = hosts.filter((host) => host !== MONITOR_HOST && zoneOf(host) === undefined);
  if (unplaced.length === 0) return;
  const [has, its] = unplaced.length === 1 ? ['has', 'its'] : ['have', 'their'];
  add({
    path: ['network', 'zones'],
    atKey: true,
    message: `${listed(unplaced)} ${has} no zone, so ${its} RTT to every zone is 0, and ${its} traffic crosses no zones`,
    hint: `write ${unplaced[0]}: ${hosts.map(zoneOf).find(Boolean)} under network.zones.of`,
    isWarning: true,
    isCorrected: true,
  });
}

/** With one RTT for all pairs, any zone name is valid, but some host has to be in a zone. */
function checkUniformRtt({ add, isInvalid }: CheckContext, uses: readonly ZoneUse[]): void {
  if (uses.length > 0 || isInvalid('cluster.members') || isInvalid('network.hosts')) return;
  const message = 'expected hosts in zones, found none: this RTT would apply to nothing';
  add({ path: ['network', 'zones', 'rtt'], message, hint: 'write spread: [a, b, c] beside it' });
}

type Matrix = Readonly<Record<string, Readonly<Record<string, number>>>>;

function checkJitterAndLoss(context: CheckContext, uses: readonly ZoneUse[]): void {
  const { rtt, jitter, loss } = context.file.network?.zones ?? {};
  const inUse = [...new Set(uses.map(({ zone }) => zone))];
  const withRtt =
    typeof rtt === 'object' ? Object.entries(rtt).flatMap(([zone, row]) => [zone, ...Object.keys(row)]) : [];
  const known = [...new Set([...inUse, ...withRtt])];
  for (const [key, setting] of Object.entries({ jitter, loss })) {
    if (typeof setting !== 'object') continue;
    for (const [from, row] of Object.entries(setting)) {
      const path: KeyPath = ['network', 'zones', key, from];
      checkName(context, { path, atKey: true, name: from, what: 'zone', known });
      for (const [to, value] of Object.entries(row)) {
        checkName(context, { path: [...path, to], atKey: true, name: to, what: 'zone', known });
        if (from > to && (matrixEntry(setting, to, from) ?? value) !== value) {
          const message = `expected one ${key} between ${to} and ${from}, found two`;
          context.add({
            path: [...path, to],
            message,
            hint: 'give each pair once; network.links can differ by direction',
          });
        }
      }
    }
  }

  // A delay cannot be negative, so more jitter would raise the mean RTT.
  for (const [i, one] of inUse.entries()) {
    for (const other of inUse.slice(i)) {
      const [jitterUs = 0, rttUs = 0] = [jitter, rtt].map((setting) => betweenZones(setting, one, other));
      if (2 * jitterUs <= rttUs) continue;
      const message = `expected at most ${rttUs / 2000}ms, which is half of the RTT between ${one} and ${other}, found ${jitterUs / 1000}ms`;
      const hint = 'jitter varies the one-way delay; for distant zones, give it per pair, as in {a: {b: 5ms}}';
      context.add({ path: ['network', 'zones', 'jitter'], message, hint });
      return;
    }
  }
}

/** A round trip takes equally long from either end. */
function checkSymmetry({ add }: CheckContext, rtt: Matrix): void {
  const seen = new Set<string>();
  for (const [from, row] of Object.entries(rtt)) {
    for (const [to, us] of Object.entries(row)) {
      const back = matrixEntry(rtt, to, from);
      if (seen.has(`${to} ${from}`) && back !== undefined && back !== us) {
        const expected = `the ${back / 1000}ms that ${to} -> ${from} has`;
        const found = `${us / 1000}ms`;
        const hint = 'an RTT is the same from either end: give each pair once (links add one-way delays)';
        add({ path: ['network', 'zones', 'rtt', from, to], message: `expected ${expected}, found ${found}`, hint });
      }
      seen.add(`${from} ${to}`);
    }
  }
}

/** Any two zones in use need a round trip time. */
function checkPairs({ add }: CheckContext, rtt: Matrix, zones: readonly string[]): void {
  for (const [i, a] of zones.entries()) {
    for (const b of zones.slice(i + 1)) {
      if (betweenZones(rtt, a, b) !== undefined) continue;
      const message = `missing; expected an RTT between zones ${a} and ${b}`;
      const hint = `write ${a}: {${b}: 2ms} under rtt`;
      add({ path: ['network', 'zones', 'rtt', Object.hasOwn(rtt, a) ? a : b], message, hint, atKey: true });
    }
  }
}
