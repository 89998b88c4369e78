import { significant } from '../../report/numbers.js';
import { type Colors, renderTable, terminalLines } from '../../report/table.js';
import type { Advice, Change, TimeoutsRow } from './advice.js';
import type { Diagnosis } from './diagnose.js';
import { cureText, healthTable, illnessText, remarks, settingsOfCure } from './diagnosis-words.js';

/** People read the answer while something else waits, so it fits on half a screen. */
const MOST_LINES = 15;

/** The advice in words, with the flags to paste. */
export function adviceText(advice: Advice, color: Colors): string {
  const { scenario, situation, members, health, rejected, size, timeouts } = advice;
  const changes = besidesCure(advice);
  const { today, roundTripMs } = situation;
  const apart = members > 1 ? ` up to ${significant(roundTripMs, 2)} ms apart` : '';
  const flags = `heartbeats every ${today.heartbeatMs} ms, election timeout ${today.electionMs} ms`;
  const head = `${color.bold(scenario)}: ${members} ${members > 1 ? 'members' : 'member'}${apart}; ${flags}`;
  const lines = [head];
  const isWell = health.status === 'healthy';
  if (changes.length > 0) lines.push(color.bold(`${isWell ? 'Worth' : 'Also worth'} changing, the best first:`));
  else if (isWell) lines.push(color.bold('Nothing to gain: leave everything as it is.'));
  for (const [i, change] of changes.entries())
    lines.push(`${i + 1}. ${nameOf(change)}${besides(change, changes)}: ${effectOf(change)}${costOf(change)}`);
  if (rejected.length > 0) {
    lines.push(`Not worth it: ${rejected.map((each) => `${nameOf(each)} (${differenceOf(each)})`).join(', ')}`);
  }
  if (size)
    lines.push(
      `${nameOf(size)}: ${size.to === '5' ? 'two may fail, not one' : 'one may fail, not two'}; ${effectOf(size)}`,
    );
  const paste = pasteLines(advice);
  const room = MOST_LINES - lines.length - paste.length - 1;
  if (timeouts.length > 1 && room > 2) lines.push(...timeoutsTable(timeouts.slice(0, room), color));
  if (!isWell) lines.splice(1, 0, ...diagnosisLines(health, color), ...(lines.length > 1 ? [''] : []));
  return `${[...lines, ...paste].join('\n')}\n`;
}

/** The changes that are no part of a cure. */
export function besidesCure({ changes }: Advice): readonly Change[] {
  return changes.filter(({ measure }) => measure !== 'leaderless');
}

function diagnosisLines(diagnosis: Diagnosis, color: Colors): readonly string[] {
  const settings = settingsOfCure(diagnosis);
  return [
    color.bold(terminalLines(illnessText(diagnosis))),
    color.bold(terminalLines(cureText(diagnosis))),
    renderTable({ ...healthTable(diagnosis), right: [1, 2] }, color),
    ...remarks(diagnosis).map(terminalLines),
    ...settings.map((setting, i) => `${i === 0 ? 'In the scenario:' : ''}`.padEnd(17) + setting),
  ];
}

/** The balancer was chosen for the new leader. */
function besides({ kind }: Change, changes: readonly Change[]): string {
  const leader = changes.find((change) => change.kind === 'leader');
  return kind === 'balancer' && leader ? ` once ${leader.to} leads` : '';
}

function nameOf({ kind, to }: Change): string {
  if (kind === 'members') return `${to} members`;
  return `${kind} ${to}`;
}

export const MEASURES = {
  outage: 'time without a leader',
  latency: 'time of a request',
  leaderless: 'time without a leader',
} as const;

/** Whether the difference is more than chance. */
export function isShown({ difference }: Change): boolean {
  return difference.ciLow > 0 || difference.ciHigh < 0;
}

function effectOf(change: Change): string {
  const { measure, before, after, needless } = change;
  const unit = measure === 'outage' ? 's' : 'ms';
  const what = measure === 'outage' ? 'a dead leader is replaced after' : 'requests take';
  const saves = needless ? `needless elections: ${frequency(needless.after)}, not ${frequency(needless.before)}; ` : '';
  if (!isShown(change)) return `${saves}no difference is shown in the ${MEASURES[measure]} (${differenceOf(change)})`;
  return `${saves}${what} ${significant(after, 3)} ${unit}, not ${significant(before, 3)} (${differenceOf(change)})`;
}

export function differenceOf({ measure, difference }: Change): string {
  const { mean, ciLow, ciHigh } = difference;
  const half = (ciHigh - ciLow) / 2;
  const decimals = Math.abs(mean) >= 10 ? 1 : 2;
  return `${mean > 0 ? '+' : ''}${mean.toFixed(decimals)} ± ${half.toFixed(decimals)} ${measure === 'outage' ? 's' : 'ms'}`;
}

function costOf({ kind }: Change): string {
  if (kind === 'leader') return '; lasts until the next election';
  if (kind === 'balancer') return '; needs a client that has it: kube-apiserver has no flag for this';
  return '';
}

function timeoutsTable(rows: readonly TimeoutsRow[], color: Colors): readonly string[] {
  const table = renderTable(
    {
      head: ['heartbeat', 'election', 'no leader after a death', 'needless elections', 'whose'],
      rows: rows.map((row) => [
        `${row.heartbeatMs} ms`,
        `${row.electionMs} ms`,
        outageText(row),
        needlessText(row),
        row.whose,
      ]),
      right: [0, 1, 2],
    },
    color,
  );
  return table.split('\n');
}

export function outageText({ outage }: TimeoutsRow): string {
  return outage === null ? 'no leader to kill' : `${outage.mean.toFixed(2)} s`;
}

export function needlessText({ outage, needlessPerMonth, survivesPause }: TimeoutsRow): string {
  if (outage === null && needlessPerMonth * 12 < 1) return 'not measured';
  return needlessPerMonth * 12 >= 1 || survivesPause ? frequency(needlessPerMonth) : 'after each pause of 0.3 s';
}

const MINUTES_PER_MONTH = 30 * 24 * 60;

export function frequency(perMonth: number): string {
  if (perMonth * 12 < 1) return 'less than 1 a year';
  if (perMonth >= MINUTES_PER_MONTH) return `${Math.round(perMonth / MINUTES_PER_MONTH)} a minute`;
  return perMonth < 2 ? `${Math.round(perMonth * 12)} a year` : `${Math.round(perMonth)} a month`;
}

export function pasteLines({ changes, health }: Pick<Advice, 'changes' | 'health'>): readonly string[] {
  const ofChanges = changes.flatMap(({ kind, to, timeouts }) => {
    if (kind === 'leader') return [`etcdctl move-leader MEMBER_ID_OF_${to}`];
    if (timeouts === undefined) return [];
    const { heartbeatMs, electionMs } = timeouts;
    return [
      `--heartbeat-interval=${heartbeatMs} --election-timeout=${electionMs}`,
      `ETCD_HEARTBEAT_INTERVAL=${heartbeatMs} ETCD_ELECTION_TIMEOUT=${electionMs}  (the same as environment)`,
    ];
  });
  return [...health.cure.flatMap(({ flags, timeouts }) => (timeouts ? [] : (flags ?? []))), ...ofChanges];
}
