/*
 * Puts the result of `etcdsim advise` into words and tables.
 *
 * A change is recommended (`changes`), `rejected`, or a *trade-off*: shorter timeouts with no evidence that they are safe. A
 * *fix* makes an unhealthy cluster healthy, and a *rollout* is the procedure that applies a change. A table cell can link to a
 * *run*, a scenario that the HTML report opens; `addRun` stores that scenario's document (parsed YAML) and returns its index.
 */

import { stringify } from 'yaml';
import type { ReportOfCommand } from '../../explain/report/document.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { ReportSection, SectionRow } from '../../explain/report/section.ts';
import { rangeText, significantDigitsText } from '../../report/numbers.ts';
import { changed, type Document } from '../../scenario/change.ts';
import { capital, eitherOf, listed, sentences } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import type { Advice, Change } from './advice.ts';
import { advisedDocument, fixedDocument } from './advise.ts';
import { healthSection } from './health-section.ts';
import { fixRolloutSection, rolloutSection } from './rollout-section.ts';
import { routingSection, saferRoutings } from './routing.ts';
import { electionsText, stallsSection, timeoutsSection, timeoutsText, withLeaderCrash } from './timeouts-sections.ts';
import type { Checked } from './variant.ts';

/**
 * The advice as sections, for the terminal and for `--report`. The first has the conclusion and the warnings.
 *
 * @param given the scenario as it is
 * @param isBrief for the terminal: leaves out the shell scripts, and the tables of rollouts, stalls and routings
 */
export function adviceReport(advice: Advice, given: Checked, { isBrief = false } = {}): ReportOfCommand {
  const content = new RunList();
  const addRun = (document: Document): number => content.add(stringify(document), []);
  const { health, tradeOffs, rejected } = advice;
  const { assumedLeader } = advice;
  const start =
    assumedLeader === undefined ? given.document : changed(given.document, { 'cluster.leader': assumedLeader });
  const fixed = { ...given, document: fixedDocument(start, health) };
  const isHealthy = health.status === 'healthy';
  const tried = [...besidesFix(advice), ...tradeOffs, ...rejected];
  const { scenario } = given;
  const details = [
    ...fixRolloutSection(advice, { scenario, isBrief }),
    ...tried.flatMap((change) => {
      const isTradeOff = tradeOffs.includes(change);
      const rollout = isBrief && isTradeOff ? [] : rolloutSection(change, { scenario, isTradeOff, isBrief });
      return [...stallsSection(change, advice), ...rollout];
    }),
    ...routingSection(advice.routings ?? [], scenario),
  ];
  const [first, ...others] = [
    ...(isHealthy ? [] : [healthSection(advice, given.document, addRun)]),
    ...(isHealthy || tried.length > 0 ? [changesSection(advice, fixed, addRun)] : []),
    ...(isBrief ? details.map((section) => ({ ...section, table: undefined, notes: [] })) : details),
    ...(advice.timeouts.length < 2 ? [] : [timeoutsSection(advice, fixed.document, addRun)]),
    ...(isBrief && details.length > 0 ? [WHERE_DETAILS_ARE] : []),
  ];
  const warnings = [...advice.warnings, ...slowLeaderWarning(advice)].map((warning) => `Warning: ${warning}`);
  const sections = [warnings.length === 0 ? first! : { ...first!, cause: sentences(...warnings) }, ...others];
  return { title: `${advice.scenario}: ${first!.answer}`, sections, content };
}

const WHERE_DETAILS_ARE: ReportSection = {
  question: [],
  answer: '',
  reason: '',
  notes: ["For the rollouts' shell commands and all tables, add --report FILE.html or --out DIR."],
};

/** The changes that are not part of a fix. */
function besidesFix({ changes }: Advice): readonly Change[] {
  return changes.filter(({ measure }) => measure !== 'leaderless');
}

/** The main section: the best change as its headline, and a table of all changes that were tried. */
function changesSection(advice: Advice, fixed: Checked, addRun: (document: Document) => number): ReportSection {
  const { scenario, health, tradeOffs, rejected, runs } = advice;
  const changes = besidesFix(advice);
  const isHealthy = health.status === 'healthy';
  const documentOf = (change: Change): Document => {
    if (change.timeouts) return withLeaderCrash(fixed.document, change.timeouts);
    return advisedDocument(fixed.document, [...triedWith(change, changes), change]);
  };
  const row = (change: Change, verdict: string): SectionRow => ({
    cells: [
      { text: shortName(change), run: addRun(documentOf(change)) },
      { text: change.measure === 'latency' ? 'mean latency' : 'no leader', look: 'text' },
      valueText(change, change.before),
      valueText(change, change.after),
      differenceText(change),
      changes.includes(change) ? { text: verdict, look: 'strong' } : verdict,
    ],
  });
  const rows = [
    ...changes.map((change) => row(change, change.needsPatchedClient ? 'with a patch' : 'yes')),
    ...tradeOffs.map((change) => row(change, 'a trade-off')),
    ...rejected.map((change) => row(change, change.rollout ? 'not safe' : 'no')),
  ];
  const [best, ...others] = changes;
  return {
    question: [
      isHealthy ? 'What should ' : 'What else should ',
      { setting: scenario },
      ' change, and what does it gain?',
    ],
    answer: best
      ? `${best.needsPatchedClient ? 'No flag helps. ' : ''}${capital(instructionText(best))}.`
      : noChangeText(advice),
    reason: sentences(
      best && gainText(best, advice),
      ...others.map((change) => `Also ${instructionText(change)}. ${gainText(change, advice)}`),
      ...tradeOffs.map(tradeOffText),
      ...rejected.map((change) => change.rollout && `No safe rollout was found for ${shortName(change)}.`),
    ),
    table:
      rows.length === 0
        ? undefined
        : { head: ['', { text: 'metric', look: 'text' }, 'before', 'after', 'difference', 'worth it'], rows },
    notes: [
      ...changes.map((change) => caveatText(change, changes)),
      advice.assumedLeader === undefined
        ? ''
        : `The scenario names no leader, and an election can choose ${advice.assumedLeader}. So "before" is with that member as the leader.`,
      `${situationText(advice)} This is from ${countText(runs)} runs without the scenario's faults. Differences have their 95 % intervals.`,
    ].filter((note) => note !== ''),
  };
}

/** The headline if no change is recommended. */
function noChangeText({
  health,
  tradeOffs,
  rejected,
  warnings,
  hasTooFewRequests,
  slowLeaders,
  routings = [],
}: Advice): string {
  if (health.status !== 'healthy') return 'Nothing else is recommended.';
  if (health.before.outlook.length > 0) return 'The cluster cannot go on like this.';
  if (hasTooFewRequests) return 'Cannot tell what would lower the latency: the workload sends too few requests.';
  if (slowLeaders.length > 0) return `Keep the leader away from ${listed(slowLeaders.map(({ member }) => member))}.`;
  if (saferRoutings(routings).length > 0)
    return 'No change of a flag is recommended, but consider how the API servers reach etcd.';
  return tradeOffs.length + warnings.length > 0 || rejected.some(({ rollout }) => rollout)
    ? 'No change is recommended.'
    : 'Nothing to gain: leave everything as it is.';
}

function situationText({ members, situation: { today, roundTripMs } }: Advice): string {
  const size = members > 1 ? `${members} members, up to ${significantDigitsText(roundTripMs, 2)} ms RTT` : 'one member';
  return `Today: ${size}, heartbeat interval ${today.heartbeatMs} ms, election timeout ${today.electionMs} ms.`;
}

/** What to do, as the start of a sentence. */
function instructionText({ kind, to, timeouts, rollout }: Change): string {
  if (timeouts) {
    const first = rollout?.steps[0]?.preVote ? 'enable PreVote, then ' : '';
    const steps = first === '' && rollout?.steps.length === 2 ? ', in two steps' : '';
    return `${first}set the election timeout to ${timeouts.electionMs} ms${steps}`;
  }
  if (kind === 'endpoints') return `name only ${listed(to.split(','))} in --etcd-servers`;
  return kind === 'leader'
    ? `let ${to} lead`
    : `patch the client to use the balancer ${to}${to === 'leader-aware' ? ' (polling only)' : ''}`;
}

export function shortName({ kind, to, timeouts }: Change): string {
  if (timeouts) return `timeouts ${timeoutsText(timeouts)}`;
  return `${kind} ${to}`;
}

function gainText(change: Change, { timeouts: [today, advised] }: Advice): string {
  const { measure, needless, timeouts, outcome } = change;
  const instead = afterAndBeforeText(change);
  if (measure === 'latency') return `The mean etcd request latency is then ${instead}.`;
  return sentences(
    needless && `Spurious elections: ${electionsText(today!)} today, and ${electionsText(advised!)} with this change.`,
    timeouts && outcome?.kind === 'different'
      ? `With heartbeats every ${timeouts.heartbeatMs} ms, a dead leader is replaced after ${instead}.`
      : '',
  );
}

function tradeOffText(change: Change): string {
  const instead = afterAndBeforeText(change);
  return `Timeouts of ${timeoutsText(change.timeouts!)} are a trade-off: they replace a dead leader after ${instead}, but also one that only stalls, and nothing shows that this cluster's stalls are short enough.`;
}

const CHOSEN_IN_ORDER: readonly Change['kind'][] = ['leader', 'endpoints', 'balancer'];

/** The recommended changes that were already applied when a change was measured. */
function triedWith({ kind }: Change, changes: readonly Change[]): readonly Change[] {
  const earlier = CHOSEN_IN_ORDER.slice(0, Math.max(0, CHOSEN_IN_ORDER.indexOf(kind)));
  return changes.filter((change) => earlier.includes(change.kind));
}

const FROZEN_WATCHES =
  'It puts all watches on the leader: if that member hangs, every watch cache is frozen for up to 40 s. follow-leader in a proxy avoids that; see docs/guides/leader-proxy.md.';

/** A note on the limits of a change, such as what is left of its gain after the next election. */
function caveatText(change: Change, changes: readonly Change[]): string {
  if (change.timeouts) return '';
  const earlier = triedWith(change, changes).map(shortName);
  return sentences(
    change.kind === 'leader'
      ? 'The next election undoes a move of the leader.'
      : `${capital(shortName(change))}, after the next election: ${afterElectionText(change)}.`,
    change.needsPatchedClient && 'kube-apiserver has no flag for this; docs/studies/balancers.md says what it takes.',
    change.kind === 'balancer' && change.to === 'pick-leader' ? FROZEN_WATCHES : '',
    earlier.length === 0 ? '' : `It was tried on top of: ${earlier.join('; ')}.`,
  );
}

/** The change in latency under the other leaders: `-12 ms if m2 leads, no gain if m3 leads`. */
function afterElectionText({ afterElection = [] }: Change): string {
  if (afterElection.length === 0) return 'the same';
  const cases = Map.groupBy(afterElection, ({ before, after }) => {
    // Three runs cannot resolve a smaller difference.
    if (Math.abs(after - before) < 0.05 * before) return 'no gain';
    return `${after > before ? '+' : ''}${Number((after - before).toPrecision(2))} ms`;
  });
  return [...cases].map(([gain, own]) => `${gain} if ${eitherOf(own.map(({ leader }) => leader))} leads`).join(', ');
}

function slowLeaderWarning({ slowLeaders }: Advice): readonly string[] {
  const [first] = slowLeaders;
  if (first === undefined) return [];
  const range = rangeText(
    slowLeaders.map(({ latencyMs }) => latencyMs),
    ' ms',
  );
  return [
    sentences(
      `${eitherOf(slowLeaders.map(({ member }) => member))} can win any election, since etcd has no leader priorities.`,
      `The mean etcd request latency is then ${range}, versus ${significantDigitsText(first.bestMs, 3)} ms while ${first.best} leads.`,
      `Alert on etcd_server_is_leader of ${listed(slowLeaders.map(({ member }) => member))}, and move the leader back.`,
    ),
  ];
}

const unitOf = ({ measure }: Change): string => (measure === 'outage' ? 's' : 'ms');

export function valueText(change: Change, value: number): string {
  return `${significantDigitsText(value, 3)} ${unitOf(change)}`;
}

/** `20 ms instead of 30 ms`, or `105 ms either way` if the two are the same after rounding. */
export function afterAndBeforeText(change: Change): string {
  const [after, before] = [change.after, change.before].map((value) => valueText(change, value));
  // `20.0 ms` is the same as `20 ms`.
  const isSame = Number.parseFloat(after!) === Number.parseFloat(before!);
  return isSame ? `${after} either way` : `${after} instead of ${before}`;
}

/** The difference with its confidence interval: `-12.3 ± 0.4 ms`. */
function differenceText(change: Change): string {
  const { mean, ciLow, ciHigh } = change.difference;
  const decimals = Math.abs(mean) >= 10 ? 1 : 2;
  return `${mean > 0 ? '+' : ''}${mean.toFixed(decimals)} ± ${((ciHigh - ciLow) / 2).toFixed(decimals)} ${unitOf(change)}`;
}
