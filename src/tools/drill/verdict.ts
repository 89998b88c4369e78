import { capital, eitherOf, listed, sentences } from '../../words/list.js';
import { counted, countText, countWord, roughSize } from '../../words/number.js';
import { type DrillSummary, isSlower, latencyText, secondsDigits } from './summary.js';

interface DrillVerdict {
  /** Short enough for the largest type on a page. */
  readonly answer: string;
  readonly reason: string;
}

/**
 * Says in a sentence what the failure that people ask about first usually costs, and in others which one is the worst, and which
 * ones nobody notices.
 *
 * @param databaseBytes of the leader; undefined if it has next to nothing
 */
export function drillVerdict(rows: readonly DrillSummary[], databaseBytes?: number): DrillVerdict {
  const first = rows.find(({ failure }) => failure === 'zone-gone') ?? rows[0];
  if (first === undefined) return { answer: 'None of these failures makes sense here.', reason: '' };
  const noun = (row: DrillSummary): string => nounOf(row, databaseBytes);
  const worst = rows.reduce((most, row) => (isWorse(row, most) ? row : most), first);
  const others = rows.filter((row) => row !== first);
  const harmless = others.filter(isHarmless);
  const isAll = harmless.length === others.length && others.length > 2;
  const absent = first.lostControllers > 0 ? [] : others.filter(({ lostControllers }) => lostControllers > 0);
  const texts = [
    controllersText(first),
    worst === first || isHarmless(worst) ? '' : `The worst is ${noun(worst)}, which ${effectOf(worst)}.`,
    absent.length === 0
      ? ''
      : `${capital(eitherOf(absent.map(noun)))} can leave Kubernetes without its controller manager or scheduler.`,
    harmless.length === 0 ? '' : `Nobody notices ${isAll ? 'the other failures' : eitherOf(harmless.map(noun))}.`,
  ];
  return {
    answer: isHarmless(first) ? `Nobody notices ${noun(first)}.` : `${capital(noun(first))} ${effectOf(first)}.`,
    reason: sentences(...texts),
  };
}

function isWorse(a: DrillSummary, b: DrillSummary): boolean {
  const [failedA, failedB] = [a.failedRequests?.median ?? 0, b.failedRequests?.median ?? 0];
  if (failedA !== failedB) return failedA > failedB;
  return (a.p99DuringMs?.median ?? 0) > (b.p99DuringMs?.median ?? 0);
}

/** Whether no run had an outage, a failure or a missing controller, and most were as fast as before. */
function isHarmless(row: DrillSummary): boolean {
  return costsOf(row, 'most').length === 0 && row.lostControllers === 0 && !isSlower(row);
}

/** What a failure does in most runs or, if that is nothing, in the worst: `costs 1.2 s of writes and 31 failed requests`. */
function effectOf(row: DrillSummary): string {
  const [usual, worst] = [costsOf(row, 'median'), costsOf(row, 'most')];
  if (usual.length > 0) return `costs ${listed(usual)}`;
  if (isSlower(row)) return `raises p99 from ${latencyText(row.p99BeforeMs)} to ${latencyText(row.p99DuringMs)}`;
  return worst.length > 0 ? `costs ${listed(worst)} at worst` : 'stops no request';
}

function costsOf({ withoutWritesSec, failedRequests }: DrillSummary, run: 'median' | 'most'): readonly string[] {
  const [seconds, failed] = [withoutWritesSec?.[run] ?? 0, Math.round(failedRequests?.[run] ?? 0)];
  return [
    ...(seconds >= 0.05 ? [`${secondsDigits(seconds)} s of writes`] : []),
    ...(failed > 0 ? [failed === 1 ? 'one failed request' : `${countText(failed)} failed requests`] : []),
  ];
}

const ELSEWHERE =
  'The controller manager and the scheduler happened to work elsewhere; otherwise they are gone until their leases expire.';

/** Whether the controllers go with a machine depends on where they happen to run, so a median would often hide it. */
function controllersText(row: DrillSummary): string {
  const { withoutControllersSec, lostControllers, replications } = row;
  if (withoutControllersSec === undefined) return '';
  if (lostControllers === 0) return row.takesApiserver ? ELSEWHERE : '';
  const most = lostControllers === 1 || row.isStillAbsent ? '' : 'up to ';
  const took = `${most}${secondsDigits(withoutControllersSec.most)} s${row.isStillAbsent ? ' or longer' : ''}`;
  const what = 'Kubernetes has no controller manager or no scheduler';
  if (replications === 1) return `${what} for ${took}.`;
  const where =
    lostControllers === replications ? 'every run' : `${countWord(lostControllers)} of ${counted(replications, 'run')}`;
  return `In ${where}, ${what} for ${took}.`;
}

/** The failure as a noun: `losing zone a`. */
function nounOf({ failure, title, strikes }: DrillSummary, databaseBytes: number | undefined): string {
  const nouns: Readonly<Record<string, string>> = {
    'leader-dies': 'the death of the leader',
    'zone-gone': title.startsWith('zone') ? `losing zone ${strikes}` : 'losing a machine',
    'leader-cut-off': 'a partition of 30 s',
    'slow-disk': 'a disk that is ten times slower',
    'leader-defragmented':
      databaseBytes === undefined
        ? 'defragmenting an almost empty database'
        : `defragmenting the leader's ${roughSize(databaseBytes)}`,
    'member-restarts': 'the restart of a member',
    upgrade: title.replace('an ', 'the '),
    'twice-the-load': 'doubling the load',
  };
  return nouns[failure] ?? title;
}
