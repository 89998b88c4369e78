/*
 * The two sections of `advise`'s report about the heartbeat interval and election timeout: how soon a dead leader is replaced
 * (the *outage*), and which stalls a live leader survives.
 *
 * `today` is the cluster's current configuration. A *spurious* (`needless`) election happens although nothing has failed. A
 * row's `whose` says where its timeouts come from, such as "etcd's default".
 */

import type { ReportSection } from '../../explain/report/section.ts';
import type { RankFigureSpec } from '../../report/figures/rank-figure.ts';
import { changed, type Document } from '../../scenario/change.ts';
import { millisecondsText } from '../../words/duration.ts';
import { eitherOf, sentences } from '../../words/list.ts';
import { countText, unbroken } from '../../words/number.ts';
import type { Advice, Change, TimeoutsRow } from './advice.ts';
import { ENOUGH_FSYNCS, type Stall } from './stalls.ts';
import { type Timeouts, withTimeouts } from './variant.ts';

export function timeoutsText({ heartbeatMs, electionMs }: Timeouts): string {
  return `${heartbeatMs} / ${electionMs} ms`;
}

/** Today's timeouts beside the best that were found and the usual ones. @param open adds a run to the report */
export function timeoutsSection(
  { timeouts, changes }: Advice,
  today: Document,
  open: (document: Document) => number,
): ReportSection {
  const isAdvised = changes.some(({ kind }) => kind === 'timeouts');
  // Row 0 has today's timeouts. Row 1 has the best that were found, if those differ; they may not be recommended.
  const rows = timeouts.map((row) =>
    isAdvised ? row : { ...row, whose: row.whose.replace('advice', 'the best tried') },
  );
  const chosen = rows[isAdvised ? 1 : 0]!;
  const drawn = rows.flatMap((row) => (row.outage === null ? [] : [{ row, outageSec: row.outage.mean }]));
  const best = [drawn.findIndex(({ row }) => row === chosen)];
  const figure: RankFigureSpec = {
    title: 'Time without a leader after a crash',
    aside: 'by heartbeat / election timeout',
    rows: drawn.map(({ row }) => timeoutsText(row)),
    panels: [{ title: '', label: 'time (s)', best, values: drawn.map(({ outageSec }) => [outageSec]) }],
  };
  const instead = isAdvised ? ` as advised, ${outageText(rows[0]!)}` : '';
  return {
    question: ['How long does it take to replace a dead leader, with ', { setting: 'other timeouts' }, '?'],
    answer: `No leader after a crash: ${outageText(chosen)}${instead} today.`,
    reason: 'Shorter timeouts replace a dead leader sooner, but also one that is only slow for a moment.',
    figure: drawn.length > 0 ? figure : undefined,
    table: {
      head: [
        'heartbeat / election',
        'no leader',
        { text: 'spurious elections', look: 'text' },
        { text: 'source', look: 'text' },
      ],
      rows: rows.map((row) => ({
        cells: [
          { text: timeoutsText(row).replaceAll(' ', '\u00a0'), run: open(withLeaderCrash(today, row)) },
          outageText(row),
          { text: unbroken(spuriousText(row)), look: 'text' },
          { text: row.whose, look: 'text' },
        ],
      })),
    },
    notes: [
      'Spurious elections were counted mostly under a light load. Rarer ones go unseen, and real clusters have stalls that the scenario does not describe.',
    ],
  };
}

function outageText({ outage }: TimeoutsRow): string {
  return outage === null ? 'no leader to kill' : `${outage.mean.toFixed(2)} s`;
}

function spuriousText(row: TimeoutsRow): string {
  return row.survivesPause || row.needlessPerMonth > 0 ? electionsText(row) : 'after each pause of 0.3 s';
}

/** The spurious elections that were counted: `none in 15 min`, or `in 2 of 5 slow phases` if only those had any. */
export function electionsText({ counted: { elections, watchedSec, slowPhases } }: TimeoutsRow): string {
  const time = `${Math.floor(watchedSec / 60)} min`;
  if (elections > 0 || slowPhases === undefined) return `${elections || 'none'} in ${time}`;
  const phases = `${slowPhases.simulated} slow phases`;
  return slowPhases.withElection > 0 ? `in ${slowPhases.withElection} of ${phases}` : `none in ${time} and ${phases}`;
}

/** A run that shows what the timeouts do: a few writes per second, and a leader that dies. */
export function withLeaderCrash(document: Document, timeouts: Timeouts): Document {
  return changed(withTimeouts(document, timeouts), {
    'cluster.prefill': undefined,
    expect: undefined,
    'warm-up': undefined,
    workload: { kind: 'open-loop', operations: 'put', rate: '20/s' },
    faults: [{ at: '3s', action: 'crash', target: 'leader' }],
    stop: { after: `${Math.ceil(12 + (4 * timeouts.electionMs) / 1000)}s` },
  });
}

const STALLS: Readonly<Record<Stall['kind'], string>> = {
  disk: 'an fsync hangs',
  process: 'the process is paused',
  network: 'the network drops everything',
};

/** Which stalls the leader survives before and after a change of the timeouts, and what is known of the cluster's own. */
export function stallsSection(
  { stalls, timeouts }: Change,
  { situation, measuredFsyncs }: Advice,
): readonly ReportSection[] {
  if (stalls === undefined || timeouts === undefined) return [];
  const shortest = (of: 'beforeMs' | 'afterMs'): string =>
    millisecondsText(Math.min(...stalls.map((each) => each[of])));
  const tooLong = stalls.filter(({ measuredMs, afterMs }) => measuredMs !== null && measuredMs >= afterMs);
  const unknown = stalls.filter(({ measuredMs }) => measuredMs === null).map(({ kind }) => kind);
  const measured =
    measuredFsyncs >= ENOUGH_FSYNCS
      ? `The scenario has ${countText(measuredFsyncs)} or more measured fsyncs per member. Stalls that are rarer than that, or of another kind, may be missing.`
      : `It takes a histogram of ${countText(ENOUGH_FSYNCS)} fsyncs per member to recommend shorter timeouts: etcdsim import reads it from the members' metrics.`;
  return [
    {
      question: ['Which stalls does the leader survive with ', { setting: timeoutsText(timeouts) }, '?'],
      answer: `With ${timeoutsText(timeouts)}, the leader survives a stall of ${shortest('afterMs')} instead of ${shortest('beforeMs')}.`,
      reason: sentences(
        ...tooLong.map(
          ({ kind, measuredMs }) =>
            `The scenario has a ${kind} stall of up to ${millisecondsText(measuredMs!)}, which is too long.`,
        ),
        unknown.length === 0 ? '' : `Nothing is known of stalls of the ${eitherOf(unknown)}.`,
      ),
      table: {
        head: ['longest stall survived', timeoutsText(situation.today), timeoutsText(timeouts), 'longest known'],
        rows: stalls.map(({ kind, beforeMs, afterMs, measuredMs }) => ({
          cells: [
            STALLS[kind],
            millisecondsText(beforeMs),
            millisecondsText(afterMs),
            measuredMs === null ? 'not measured' : millisecondsText(measuredMs),
          ],
        })),
      },
      notes: [
        `The leader survived these stalls with 20 seeds and drawn start times, under 20 writes per second. ${measured}`,
      ],
    },
  ];
}
