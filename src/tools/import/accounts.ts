/*
 * Reports what `import` did with each *source* (a file or an address that the user named), so that nothing is ignored silently.
 * That report is the source's *account*, such as "etcd.yaml: election-timeout 1000ms; not used: flags that are not simulated:
 * ...".
 *
 * A *setup* holds the flags with which one etcd is started, and a *claim* is a value that a setup gives to one flag
 * (settings/). The *cast* lists the members with the logs that each wrote.
 */

import { spanText } from '../../words/duration.ts';
import { counted, countText } from '../../words/number.ts';
import { uptimeSec } from './elapsed.ts';
import { diskOf, diskTestOf } from './facts/disk.ts';
import { limitsOf, limitText } from './facts/limits.ts';
import { TLS_FLAGS } from './facts/tls.ts';
import type { Cast } from './log/cast.ts';
import { ownIdOf } from './member-ids.ts';
import { type MeasuredMember, memberWith } from './members.ts';
import {
  type DiskTest,
  inputsOfKind,
  type ListedMember,
  type LogLines,
  type MemberLog,
  type MemberScrape,
  type ParsedInput,
  type ParseResult,
  type Ping,
  type RecordedMetrics,
  type Settings,
} from './parsed-input.ts';
import { pingAccount } from './pings.ts';
import { isProbesOnly } from './roster.ts';
import { tableAccount } from './rtt-tables.ts';
import { claimsAbout, isPlaceholder, memberOf } from './settings/claims.ts';
import {
  comparableValue,
  isSimulated,
  missingEffect,
  stableFlagName,
  TIMEOUTS,
  writtenValue,
} from './settings/flags.ts';
import { isPartOf, type Setup, setupsOf } from './settings/setups.ts';

/** What `import` took from one source (`told`) and what it ignored (`unused`), as phrases for the user. */
export interface Account extends ParseResult {
  readonly source: string;
}

const EMPTY_RESULT: ParseResult = { told: [], unused: [] };

/** One account per source, in the order in which the sources were given. */
export function accountsOf(
  parsedInputs: readonly ParsedInput[],
  members: readonly MeasuredMember[],
  cast: Cast,
): readonly Account[] {
  return [...Map.groupBy(parsedInputs, ({ source }) => source)].map(([source, own]) => {
    const parts = [...Map.groupBy(own, ({ kind }) => kind).values()].map((inputs) =>
      accountOf(inputs, { members, parsedInputs, cast }),
    );
    return { source, ...mergeResults(parts) };
  });
}

/** Formats an account as one line. */
export function accountText({ source, told, unused }: Account): string {
  return `${source}: ${[...told, ...unused.map((why) => `not used: ${why}`)].join('; ')}`;
}

interface Cluster {
  readonly cast: Cast;
  readonly members: readonly MeasuredMember[];
  readonly parsedInputs: readonly ParsedInput[];
}

/** @param inputs all of the same kind and from the same source */
function accountOf(inputs: readonly ParsedInput[], { members, parsedInputs, cast }: Cluster): ParseResult {
  const told = (text: string): ParseResult => ({ told: [text], unused: [] });
  const [first] = inputs;
  switch (first?.kind) {
    case 'member-scrape':
      return mergeResults(inputs.map((scrape) => scrapeAccount(scrape as MemberScrape, members)));
    case 'recorded-metrics':
      return recordedAccount(inputs as readonly RecordedMetrics[], members);
    case 'apiserver-scrape': {
      const isTimed =
        inputs.length > 1 ||
        parsedInputs.some((each) => each.kind === 'apiserver-scrape' && uptimeSec(each) !== undefined);
      const why = 'requests of an apiserver, since nothing says how long it counted them; add a whole scrape, or two';
      return isTimed ? told('requests of an apiserver') : { told: [], unused: [why] };
    }
    case 'member-status':
      return told(
        `status of ${counted(new Set(inputsOfKind(inputs, 'member-status').map(({ memberId }) => memberId)).size, 'member')}`,
      );
    case 'listed-member': {
      const answered = (inputs as readonly ListedMember[]).filter(({ failure }) => failure === undefined);
      const count = new Set(answered.map(({ memberId }) => memberId)).size;
      return count === 0
        ? EMPTY_RESULT
        : told(`${answered.some(({ name }) => name) ? 'names' : 'ids'} of ${counted(count, 'member')}`);
    }
    case 'member-log':
      return mergeResults(inputs.map((log) => logAccount(log as MemberLog, cast)));
    case 'log-lines':
      return linesAccount(first);
    case 'endpoint-health':
      return told(`health of ${counted(inputs.length, 'endpoint')}`);
    case 'alarm':
      return told(counted(inputs.length, 'alarm'));
    case 'etcd-servers':
      return told(`${counted(first.urls.length, 'endpoint')} of an API server`);
    case 'topology':
      return told(`${first.topology} topology`);
    case 'rtt-table':
      return told(tableAccount(first, { members, parsedInputs }));
    case 'ping':
      return mergeResults(inputs.map((ping) => pingAccount(ping as Ping, { members, parsedInputs })));
    case 'disk-test':
      return mergeResults(inputs.map((test) => diskTestAccount(test as DiskTest, { members, parsedInputs })));
    case 'disk-history':
      return told('how its disk did over time');
    case 'settings':
      return mergeResults(inputs.map((each) => settingsAccount(each as Settings, { members, parsedInputs })));
    case 'unused':
      return { told: [], unused: inputsOfKind(inputs, 'unused').map(({ why }) => why) };
    default:
      return EMPTY_RESULT;
  }
}

function mergeResults(parts: readonly ParseResult[]): ParseResult {
  // Also drops a phrase that another one extends: "metrics of m1" beside "metrics of m1, 60 s later".
  const withoutRepeats = (texts: readonly string[]): readonly string[] =>
    [...new Set(texts)].filter((text, _, own) => !own.some((other) => other.startsWith(`${text}, `)));
  return {
    told: withoutRepeats(parts.flatMap(({ told }) => told)),
    unused: withoutRepeats(parts.flatMap(({ unused }) => unused)),
  };
}

function recordedAccount(inputs: readonly RecordedMetrics[], members: readonly MeasuredMember[]): ParseResult {
  const count = new Set(inputs.flatMap(({ samples }) => samples.names)).size;
  const endpoints = [...new Set(inputs.map(({ endpoint }) => endpoint))];
  const known = members.filter(({ scrapes }) => scrapes.some(({ endpoint = '' }) => endpoints.includes(endpoint)));
  const metrics = (processes: string): string => `${counted(count, 'metric')} of ${processes}`;
  const isApiserver = inputs.some(({ samples }) => samples.names.some((name) => name.startsWith('etcd_request_')));
  if (known.length === 0 && isApiserver) return { told: [metrics('an apiserver')], unused: [] };
  if (known.length === 0) return { told: [], unused: [`${metrics(endpoints.join(', '))}, which is not a member`] };
  return { told: [metrics(known.map(({ name }) => name).join(', '))], unused: [] };
}

function logAccount(log: MemberLog, cast: Cast): ParseResult {
  const { name, role } = cast.find(({ logs }) => logs.includes(log))!;
  const told = [`${counted(log.lines, 'line')} of ${name}`];
  const why = `its lines in a replay, since nothing says which member wrote them; name the file after it, such as ${cast[0]!.name}.log`;
  return { told, unused: role === undefined ? [why] : [] };
}

function linesAccount({ understood, routine, unread, unsigned }: LogLines): ParseResult {
  const counts = `${countText(understood)} understood, ${countText(routine)} routine and ${countText(unread)} unread`;
  return {
    told: [...(unsigned > 0 ? [`${counted(unsigned, 'line')} of an unknown member`] : []), `of all lines ${counts}`],
    unused: [],
  };
}

function diskTestAccount(test: DiskTest, cluster: Omit<Cluster, 'cast'>): ParseResult {
  const why = whyUnused(test, cluster);
  if (why !== undefined) return { told: [], unused: [why] };
  const name = test.member ?? 'members without metrics';
  return { told: [cluster.members.length === 0 ? 'a disk test' : `the disk of ${name}`], unused: [] };
}

/** Why no member gets its disk model from this `fio` test; undefined if some member does. */
function whyUnused(test: DiskTest, { members, parsedInputs }: Omit<Cluster, 'cast'>): string | undefined {
  if (members.length === 0) return undefined;
  const member = members.find(({ name }) => name === test.member);
  const subject = `the disk test of ${member?.name ?? 'any member'}`;
  if (member?.isLearner) return `${subject}, since learners are left out`;
  const unmeasured = (member ? [member] : members).filter((each) => !each.isLearner && diskOf(each) === undefined);
  if (unmeasured.length === 0) return `${subject}, since metrics show how etcd's own fsyncs did`;

  const used = unmeasured.map((each) => diskTestOf(each, parsedInputs)!);
  if (used.includes(test)) return undefined;
  const slowest = used.find((other) => other.member === test.member);
  const why = slowest ? `the slowest counts, in ${slowest.source}` : 'each member has its own';
  return `${subject}, since ${why}${member ? '' : `; name the file after its member, such as ${members[0]!.name}.txt`}`;
}

/** Warns of the disk tests, flags and limits that would change the results, but that the scenario lacks. */
export function omissionsIn(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly string[] {
  const warnings: string[] = [];
  for (const test of inputsOfKind(parsedInputs, 'disk-test')) {
    const why = whyUnused(test, { members, parsedInputs });
    if (why !== undefined) warnings.push(`${test.source}: left out ${why}`);
  }
  for (const { flags } of setupsOf(inputsOfKind(parsedInputs, 'settings'))) {
    for (const [flag, { value, source }] of flags) {
      const effect = missingEffect(stableFlagName(flag), value);
      if (effect !== undefined) warnings.push(`${source}: --${flag} is not simulated: ${effect}`);
    }
  }
  for (const { source, limit, why, isOverruled } of limitsOf(members, parsedInputs).unused)
    if (!isOverruled) warnings.push(`${source}: left out ${limitText(limit)}, since ${why}`);
  return warnings;
}

/** Only a member's first and last scrape are used. If it restarted in between, only the last is. */
function scrapeAccount(scrape: MemberScrape, members: readonly MeasuredMember[]): ParseResult {
  const isSame = (other: MemberScrape): boolean => other === scrape || other.samples.equals(scrape.samples);
  const member = memberWith(scrape, members);
  if (member === undefined && isProbesOnly(scrape))
    return { told: [], unused: ['RTTs of a member that is unknown, or that has a whole scrape'] };
  if (member === undefined && ownIdOf(scrape) === undefined) {
    const why = `its metrics, apart from any fsyncs, since their member is unknown or has other metrics; name the file after its member, such as ${members[0]?.name}.txt`;
    return { told: [], unused: [why] };
  }
  if (member === undefined) return { told: [], unused: ['metrics of a former member'] };
  const { name, scrapes, isSinceStart, seconds } = member;
  const used = scrapes.find(isSame)!;
  const unused = (why: string): ParseResult => ({ told: [], unused: [`metrics of ${name}, ${why}`] });
  if (used !== scrape) return unused(`the same as in ${used.source}`);
  const index = scrapes.indexOf(scrape);
  if (index === scrapes.length - 1) {
    const span = seconds === undefined ? '' : `, ${spanText(seconds)} ${isSinceStart ? 'after its start' : 'later'}`;
    return { told: [`metrics of ${name}${span}`], unused: [] };
  }
  if (isSinceStart) return unused('which has been restarted since');
  return index === 0 ? { told: [`metrics of ${name}`], unused: [] } : unused('between its first and its last scrape');
}

/** Flags that identify the member, its peers or its configuration file, or that show TLS. They are not reported as "not simulated". */
const IDENTITY_FLAGS = new Set(['name', 'initial-cluster-token', 'config-file', ...TLS_FLAGS]);

interface FlagFacts {
  readonly members: readonly MeasuredMember[];
  readonly parsedInputs: readonly ParsedInput[];
}

/** The flags that a source sets. Those of a systemd unit come from its setup, where the variables in ExecStart are expanded. */
function flagsSetBy(
  { flags, source, command }: Settings,
  setup: Setup | undefined,
): readonly (readonly [string, string])[] {
  if (command === undefined || setup === undefined) return Object.entries(flags);
  return [...setup.flags].flatMap(([name, flag]) => (flag.source === source ? [[name, flag.value]] : []));
}

/** A flag's value with its unit of measure, such as `500ms` for `500`. */
function shownValue(flag: string, value: string): string {
  const read = writtenValue(flag, value);
  return String('value' in read ? (read.value ?? value) : value);
}

/** The flags in one source, and whether each was used. */
function settingsAccount(settings: Settings, { members, parsedInputs }: FlagFacts): ParseResult {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const { source, form } = settings;
  const ownSetup = setups.find((setup) => isPartOf(settings, setup));
  if (settings.command !== undefined && ownSetup?.settings.source !== source)
    return { told: [], unused: ['the ExecStart of this unit, which a drop-in replaces'] };
  const role = ownSetup?.role ?? settings.role;
  if (role === 'control-plane') return { told: ['a node without etcd'], unused: [] };

  // The claims that won among all sources: for this setup's member, or else for the whole cluster (the key `undefined`).
  const claims = claimsAbout(members, setups);
  const effectiveClaims = claims.get(ownSetup && memberOf(ownSetup, members)?.name) ?? claims.get(undefined)!;
  const told: string[] = role === 'etcd' ? ['a dedicated etcd node'] : [];
  const unused: string[] = [];
  const unsimulated: string[] = [];
  for (const [given, value] of flagsSetBy(settings, ownSetup)) {
    const flag = stableFlagName(given);
    const claim = effectiveClaims.get(flag);
    if (!isSimulated(flag)) unsimulated.push(given);
    else if (isPlaceholder(value)) unused.push(`${flag}, whose value ${value} is defined elsewhere`);
    else if (claim?.value === value || (comparableValue(flag, value) ?? value) === comparableValue(flag, claim?.value))
      told.push(`${flag} ${shownValue(flag, value)}`);
    else if (value === '') unused.push(`${flag}, which is empty`);
    else unused.push(`${flag} ${value}, since ${claim?.source} has ${claim?.value ?? "etcd's default"}`);
  }

  // A source can also show that a timeout has its default, by not setting it.
  for (const [flag, usual] of Object.entries(TIMEOUTS)) {
    const claim = effectiveClaims.get(flag);
    if (claim?.isDefault && claim.source === source) told.push(`${flag} ${claim.value ?? usual} by default`);
  }
  const limits = limitsOf(members, parsedInputs);
  for (const limit of settings.limits ?? []) {
    const why = limits.unused.find((each) => each.limit === limit)?.why;
    if (why !== undefined) unused.push(`${limitText(limit)}, since ${why}`);
    if (limits.used.has(limit)) told.push(limitText(limit));
  }
  const leftOut = unsimulated.filter((flag) => !IDENTITY_FLAGS.has(flag));
  // A log lists every flag, defaults included, so its unused ones are not worth naming.
  if (leftOut.length > 0 && form !== 'log') {
    unused.push(`flags that are not simulated: ${leftOut.join(', ')}`);
  }
  return { told, unused };
}
