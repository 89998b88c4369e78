import { distanceChange } from '../../explain/sentence/comparison.js';
import type { Verdict } from '../../explain/verdict/answer.js';
import { differenceVerdict } from '../../explain/verdict/difference.js';
import type { JudgedRun } from '../../explain/verdict/verdict.js';
import { wordsOfFault } from '../../explain/words/fault-words.js';
import { disablesMember } from '../../model/faults/index.js';
import { withDrawnTimes } from '../../scenario/fault-times.js';
import { clockText, durationText } from '../../words/duration.js';
import { capital } from '../../words/list.js';
import { ASKED_DELAY_US } from '../lessons/questions.js';
import { electionsOf } from '../stage/elections.js';

/** The verdict that stands on the page. */
export interface Headline extends Verdict {
  /** The name of the question on top of the page that it answers, if any. */
  readonly question?: string;
  /** Whether it is about the difference from the pinned run. */
  readonly isDifference?: boolean;
}

/**
 * Answers the question that a scenario is named after, for as long as it still asks it. Otherwise the verdict stays.
 *
 * @param verdict what would be said of the run without any question
 * @param pinned another run that it is compared with
 */
export function headlineOf(run: JudgedRun, verdict: Verdict, pinned?: JudgedRun): Headline {
  const question = run.settings.name;
  if (pinned !== undefined) {
    const change = distanceChange(run.settings, pinned.settings);
    const difference = differenceVerdict(run, pinned, change?.subject);
    if (difference === undefined) return verdict;
    const answer = question === 'leader-only' ? isLeaderBetter(run, pinned) : undefined;
    const isAsked = answer !== undefined || (question === 'distance' && change?.byUs === ASKED_DELAY_US);
    return { ...difference, ...(answer && { answer }), ...(isAsked && { question }), isDifference: true };
  }
  const own = ANSWERS.get(question)?.(run, verdict);
  return own === undefined ? withLateFault(run, verdict) : { ...own, cause: verdict.cause, question };
}

/** The sentence says that something fails, so the reader should know if the run never got there. */
function withLateFault({ settings, recording, result }: JudgedRun, verdict: Verdict): Verdict {
  const { faults } = withDrawnTimes(settings, result.manifest.replication);
  const lateUs = faults.map(({ atUs }) => atUs).filter((atUs) => atUs > recording.endUs - recording.startUs);
  if (lateUs.length === 0) return verdict;
  const late = `The run ended before the fault at ${clockText(Math.min(...lateUs))}.`;
  return { ...verdict, reason: `${verdict.reason} ${late}`.trim() };
}

const ANSWERS = new Map<string, (run: JudgedRun, verdict: Verdict) => Verdict | undefined>([
  ['leader-dies', whatHappens],
  ['election', howLong],
]);

const NEW_LEADER = { metric: 'after_fault_new_leader', unit: 'time' } as const;

/** What happens when the leader dies? */
function whatHappens(run: JudgedRun, verdict: Verdict): Verdict | undefined {
  const succession = successionIn(run);
  const totalS = run.result.metrics['total']?.value;
  // Any other verdict reports worse damage than a late start, and takes precedence.
  const isStart = verdict.figure?.metric === 'total' && totalS !== undefined;
  if (succession === undefined || !isStart) return undefined;
  const { faultText, winner, injectedUs, electedUs } = succession;
  const failed = run.result.metrics['errors']?.value ?? 0;
  const failures =
    failed === 0 ? 'Requests only wait' : failed === 1 ? 'One request failed' : `${failed} requests failed`;
  return {
    answer: `${winner} takes over after ${durationText(electedUs - injectedUs)}.`,
    reason:
      `${capital(faultText)} at ${clockText(injectedUs - run.recording.startUs)}. ` +
      `${failures}, and the control plane is up after ${durationText(totalS * 1e6)}.`,
    figure: NEW_LEADER,
  };
}

/** How long does an election take? */
function howLong(run: JudgedRun, verdict: Verdict): Verdict | undefined {
  const succession = successionIn(run);
  if (succession === undefined || verdict.figure?.metric === 'acknowledged_writes_lost') return undefined;
  const { lost, winner, injectedUs, askedUs, electedUs } = succession;
  return {
    answer: `The election takes ${durationText(electedUs - injectedUs)}.`,
    reason:
      `The others waited ${durationText(askedUs - injectedUs)} to hear from ${lost}, ` +
      `and then needed ${durationText(electedUs - askedUs)} to elect ${winner}. ${verdict.answer}`,
    figure: NEW_LEADER,
  };
}

interface Succession {
  readonly lost: string;
  /** `m1 was killed` */
  readonly faultText: string;
  readonly winner: string;
  readonly injectedUs: number;
  /** When the first member asked for votes. */
  readonly askedUs: number;
  readonly electedUs: number;
}

/** How the leader was replaced, if the only fault of the run silenced it. */
function successionIn({ recording }: JudgedRun): Succession | undefined {
  const [injection, second] = recording.moments.filter((moment) => moment.kind === 'fault-struck');
  if (injection?.kind !== 'fault-struck' || second !== undefined || !disablesMember(injection.effect)) return undefined;
  const leader = recording.moments.findLast(({ kind, atUs }) => kind === 'became-leader' && atUs <= injection.atUs);
  if (leader?.kind !== 'became-leader' || leader.member !== injection.member) return undefined;
  const election = electionsOf(recording).find(({ toUs }) => toUs > injection.atUs);
  if (election?.winner === undefined || election.winner === leader.member || election.fromUs < injection.atUs)
    return undefined;
  const { winner, fromUs: askedUs, toUs: electedUs } = election;
  return {
    lost: leader.member,
    faultText: wordsOfFault(injection).past,
    winner,
    injectedUs: injection.atUs,
    askedUs,
    electedUs,
  };
}

/** Is pick leader faster than round robin? Undefined if anything else differs too. */
function isLeaderBetter(run: JudgedRun, pinned: JudgedRun): string | undefined {
  const [own, other] = [run, pinned].map(({ settings: { cluster, network, client, workload, faults, stop } }) =>
    JSON.stringify([cluster, network, { ...client, balancer: undefined }, workload, faults, stop]),
  );
  if (own !== other || run.settings.client.balancer.name !== 'pick-leader') return undefined;
  const verdict = differenceVerdict(run, pinned, 'it');
  if (verdict === undefined || (verdict.difference !== 0 && verdict.figure?.unit !== 'time')) return undefined;
  return `${verdict.difference < 0 ? 'Yes' : 'No'}, ${verdict.answer}`;
}
