/*
 * Chooses the headline above a run. By default it is the run's *verdict*: its result in words (`answer`, `reason`), and
 * the metric that they are about. The playground's example questions, which are recognised by the scenario's name, get a
 * direct answer instead, such as "m2 takes over after 1.3 s." A comparison with a *pinned* run gets the difference.
 */
import { metricTitle } from '../../explain/report/metric-words.ts';
import { changeSubject, differingWords, distanceChange } from '../../explain/sentence/comparison.ts';
import { isNotable, resultText } from '../../explain/sweep/comparison-words.ts';
import type { Verdict } from '../../explain/verdict/answer.ts';
import { type ComparedMetric, differenceText, differenceVerdict } from '../../explain/verdict/difference.ts';
import { metricText } from '../../explain/verdict/key-metrics.ts';
import { intervalText, meanTexts, needsMoreRuns, type PairedResult } from '../../explain/verdict/paired-result.ts';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { wordsOfFault } from '../../explain/words/fault-words.ts';
import { disablesMember } from '../../model/faults/index.ts';
import { withDrawnTimes } from '../../scenario/fault-times.ts';
import { clockText, durationText } from '../../words/duration.ts';
import { capital, sentences } from '../../words/list.ts';
import { ASKED_DELAY_US } from '../lessons/questions.ts';
import { electionsOf } from '../stage/elections.ts';

/** The verdict that the page shows. */
export interface Headline extends Verdict {
  /** The name of the question on top of the page that it answers, if any. */
  readonly question?: string;
  /** Whether it is about the difference from the pinned run. */
  readonly isDifference?: boolean;
}

/** The run that another is compared with. */
export interface Counterpart {
  readonly pinned: JudgedRun;
  /** The number of settings in which their scenarios differ. */
  readonly differences: number;
}

/**
 * The headline of a run. An example question is answered only if it still applies after the user's edits.
 *
 * @param verdict what would be said of the run without any question
 */
export function headlineOf(run: JudgedRun, verdict: Verdict, counterpart?: Counterpart): Headline {
  const question = run.settings.name;
  if (counterpart !== undefined) {
    const { pinned, differences } = counterpart;
    const change = distanceChange(run.settings, pinned.settings);
    const difference = differenceVerdict(run, pinned, changeSubject(run.settings, pinned.settings, differences));
    if (difference === undefined) return verdict;
    const answer = pickLeaderAnswer(run, pinned, difference.difference, difference.figure);
    const isAsked = answer !== undefined || (question === 'distance' && change?.byUs === ASKED_DELAY_US);
    return { ...difference, ...(answer && { answer }), ...(isAsked && { question }), isDifference: true };
  }
  const own = ANSWERS.get(question)?.(run, verdict);
  return own === undefined ? withLateFault(run, verdict) : { ...own, cause: verdict.cause, question };
}

/** The result of a comparison over several pairs of runs. */
export interface MeanAnswer {
  readonly answer: string;
  /** The mean difference with its confidence interval. */
  readonly range: string;
  /** Names the metric, and both sides with their means. */
  readonly means: string;
}

export function meanAnswerOf(
  result: PairedResult,
  figure: ComparedMetric,
  { run, pinned, differences }: Counterpart & { readonly run: JudgedRun },
): MeanAnswer {
  const { outcome, paired } = result;
  let answer = needsMoreRuns(result) ? 'Undecided: the difference may be chance.' : `${capital(resultText(outcome))}.`;
  if (isNotable(outcome)) {
    const subject = changeSubject(run.settings, pinned.settings, differences);
    answer =
      pickLeaderAnswer(run, pinned, paired.difference, figure) ?? differenceText(paired.difference, figure, subject);
  }
  const [own, reference] = meanTexts(result);
  const [ownSide, otherSide] = [
    differingWords(run.settings, pinned.settings),
    differingWords(pinned.settings, run.settings),
  ];
  const sides =
    ownSide !== '' && otherSide !== ''
      ? `${own} with ${ownSide}, and ${reference} with ${otherSide}`
      : `${own} with the change, and ${reference} without it`;
  return { answer, range: intervalText(result), means: `${metricTitle(figure.metric)}, on average: ${sides}.` };
}

/** Adds a note if the run ended before one of the scenario's faults was due. */
function withLateFault({ settings, recording, result }: JudgedRun, verdict: Verdict): Verdict {
  const { faults } = withDrawnTimes(settings, result.manifest.replication);
  const lateUs = faults.map(({ atUs }) => atUs).filter((atUs) => atUs > recording.endUs - recording.startUs);
  if (lateUs.length === 0) return verdict;
  const late = `The run ended before the fault at ${clockText(Math.min(...lateUs))}.`;
  return { ...verdict, reason: `${verdict.reason} ${late}`.trim() };
}

/** Answers by scenario name. Each function returns undefined if its question does not apply to the run. */
const ANSWERS = new Map<string, (run: JudgedRun, verdict: Verdict) => Verdict | undefined>([
  ['leader-dies', leaderDiesAnswer],
  ['election', electionAnswer],
]);

const NEW_LEADER = { metric: 'after_fault_new_leader', unit: 'time' } as const;

/** What happens when the leader dies? */
function leaderDiesAnswer(run: JudgedRun, verdict: Verdict): Verdict | undefined {
  const failover = failoverIn(run);
  const totalSec = run.result.metrics['total']?.value;
  // Any other verdict reports worse damage than a late start, and takes precedence.
  const isAboutStartUp = verdict.figure?.metric === 'total' && totalSec !== undefined;
  if (failover === undefined || !isAboutStartUp) return undefined;
  const { faultText, winner, injectedUs, electedUs } = failover;
  const failed = run.result.metrics['errors']?.value ?? 0;
  const failures = ['No request failed', 'One request failed'][failed] ?? `${failed} requests failed`;
  return {
    answer: `${winner} takes over after ${durationText(electedUs - injectedUs)}.`,
    reason: sentences(
      `${capital(faultText)} at ${clockText(injectedUs - run.recording.startUs)}.`,
      noWritesText(run),
      `${failures}, and start-up took ${durationText(totalSec * 1e6)}.`,
    ),
    figure: NEW_LEADER,
  };
}

/** Clients may be unable to write for much longer than the election takes, for example while they wait for a hung leader. */
function noWritesText({ result, summary }: JudgedRun): string {
  if (!result.metrics['no_writes']?.value) return '';
  return `No write succeeded for ${metricText(result, 'no_writes')}${summary.stalls.length > 1 ? ' in total' : ''}.`;
}

/** How long does an election take? */
function electionAnswer(run: JudgedRun, verdict: Verdict): Verdict | undefined {
  const failover = failoverIn(run);
  if (failover === undefined || verdict.figure?.metric === 'acknowledged_writes_lost') return undefined;
  const { lost, winner, injectedUs, campaignedUs, electedUs } = failover;
  return {
    answer: `The election takes ${durationText(electedUs - injectedUs)}.`,
    reason:
      `The others waited ${durationText(campaignedUs - injectedUs)} to hear from ${lost}, ` +
      `and then needed ${durationText(electedUs - campaignedUs)} to elect ${winner}. ${verdict.answer}`,
    figure: NEW_LEADER,
  };
}

interface Failover {
  /** The old leader. */
  readonly lost: string;
  /** `m1 was killed` */
  readonly faultText: string;
  readonly winner: string;
  readonly injectedUs: number;
  /** When the first member asked for votes. */
  readonly campaignedUs: number;
  readonly electedUs: number;
}

/** How the leader was replaced, if the only fault of the run silenced it. */
function failoverIn({ recording }: JudgedRun): Failover | undefined {
  const [injection, second] = recording.moments.filter((moment) => moment.kind === 'fault-struck');
  if (injection?.kind !== 'fault-struck' || second !== undefined || !disablesMember(injection.effect)) return undefined;
  const leader = recording.moments.findLast(({ kind, atUs }) => kind === 'became-leader' && atUs <= injection.atUs);
  if (leader?.kind !== 'became-leader' || leader.member !== injection.member) return undefined;
  const election = electionsOf(recording).find(({ toUs }) => toUs > injection.atUs);
  if (election?.winner === undefined || election.winner === leader.member || election.fromUs < injection.atUs)
    return undefined;
  const { winner, fromUs: campaignedUs, toUs: electedUs } = election;
  return {
    lost: leader.member,
    faultText: wordsOfFault(injection).past,
    winner,
    injectedUs: injection.atUs,
    campaignedUs,
    electedUs,
  };
}

/** Is pick leader faster than round robin? Undefined if that is not the question, or if anything else differs too. */
function pickLeaderAnswer(
  run: JudgedRun,
  pinned: JudgedRun,
  difference: number,
  figure: ComparedMetric | undefined,
): string | undefined {
  if (run.settings.name !== 'leader-only' || figure === undefined) return undefined;
  const [own, other] = [run, pinned].map(({ settings: { cluster, network, client, workload, faults, stop } }) =>
    JSON.stringify([cluster, network, { ...client, balancer: undefined }, workload, faults, stop]),
  );
  if (own !== other || run.settings.client.balancer.name !== 'pick-leader') return undefined;
  if (difference === 0) return 'No, it makes no difference.';
  return figure.unit === 'time'
    ? `${difference < 0 ? 'Yes' : 'No'}, ${differenceText(difference, figure, 'it')}`
    : undefined;
}
