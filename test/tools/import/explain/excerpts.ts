import type { Given, Recorded, RecordedMember } from './oracle.ts';

/** A log line from a real member. */
export interface Line {
  readonly member: RecordedMember;
  readonly text: string;
  readonly atSec: number;
  readonly isWarning: boolean;
}

/** A set of files as a user might provide them. */
export interface Paste extends Given {
  readonly files: Readonly<Record<string, string>>;
  /** How the files were produced. */
  readonly how: string;
  /** Whether the file mixes several members' lines, with no prefix and at most one ID. It then looks like a single member's log. */
  readonly isDisguised: boolean;
}

export function linesOf(member: RecordedMember): readonly Line[] {
  const texts = member.log.trimEnd().split('\n');
  const timeIn = (text: string): number => {
    const [, year, month, day, time] = /(\d{4})[-/](\d\d)[-/](\d\d)[T ]([\d:.]+)/.exec(text) ?? [];
    return Date.parse(`${year}-${month}-${day}T${time}Z`) / 1000 || 0;
  };
  let atSec = texts.map(timeIn).find(Boolean)!;
  return texts.map((text) => {
    atSec = Math.max(atSec, timeIn(text));
    return { member, text, atSec, isWarning: /"level":"(?:warn|error|fatal|panic)"| [WEC] \| | WARN: /.test(text) };
  });
}

const syslogTime = (atSec: number): string =>
  new Date(atSec * 1000).toUTCString().replace(/^\w+, (\d+) (\w+) \d+ (\S+) GMT/, '$2 $1 $3');

/** The prefixes that log collectors add to a line. None is exactly the member's etcd name. */
const PREFIXES: Readonly<Record<string, (line: Line) => string>> = {
  stern: ({ member, text }) => `etcd-on-${member.name} etcd ${text}`,
  kubectl: ({ member, text }) => `[pod/etcd-on-${member.name}/etcd] ${text}`,
  talosctl: ({ member, text }) => `${member.host.replace(/:\d+$/, '')}: ${text}`,
  Compose: ({ member, text }) => `app-${member.name}-1  | ${text}`,
  pdsh: ({ member, text }) => `node-${member.name}: ${text}`,
  // When etcd writes the old format to the journal, it omits the time and the level.
  journald: ({ member, text, atSec }) =>
    `${syslogTime(atSec)} node-${member.name} etcd[812]: ${text.replace(/^\S+ \S+ [A-Z] \| [\w/]+: /, '')}`,
};

const textOf = (lines: readonly Line[], write = ({ text }: Line) => text): string => `${lines.map(write).join('\n')}\n`;

const isSigned = ({ member, text }: Line): boolean =>
  new RegExp(`(?:local-member-id":"|msg":"|node: |INFO: |WARN: )${member.id}`).test(text);

function pasteOf(recorded: Recorded, logs: readonly (readonly Line[])[], files: Paste['files'], how: string): Paste {
  const lines = logs.flat();
  const isIn = (name: string, { id, host, name: own }: RecordedMember): boolean =>
    name === id || name.includes(own) || /^10\.77\.\d+\.(\d)/.exec(name)?.[1] === /(\d):/.exec(host)![1];
  return {
    files,
    how,
    isDisguised: how.endsWith('no prefix') && logs.length > 1 && logs.filter((own) => own.some(isSigned)).length < 2,
    isWhole: how === 'whole logs',
    endSec: Math.max(...lines.map(({ atSec }) => atSec)),
    warnedSec: lines.filter(({ isWarning }) => isWarning).map(({ atSec }) => atSec),
    memberOf: (name) =>
      (name === 'this member' || name === 'the member in etcd.log'
        ? lines[0]!.member
        : recorded.members.find((member) => isIn(name, member))
      )?.name,
  };
}

const apart = (logs: readonly (readonly Line[])[]): Paste['files'] =>
  Object.fromEntries(logs.map((lines) => [`of-${lines[0]!.member.name}.log`, textOf(lines)]));

export function wholeLogs(recorded: Recorded): Paste {
  const logs = recorded.members.map(linesOf);
  return pasteOf(recorded, logs, apart(logs), 'whole logs');
}

export function singleLogs(recorded: Recorded): readonly Paste[] {
  return recorded.members.map((member) =>
    pasteOf(recorded, [linesOf(member)], { 'etcd.log': member.log }, `the log of ${member.name}`),
  );
}

/**
 * Up to 400 lines in a row, of some of the members, perhaps only the warnings: in files of their own, or shuffled into one.
 *
 * @param random between 0 and 1
 */
export function excerptOf(recorded: Recorded, whole: readonly (readonly Line[])[], random: () => number): Paste {
  const below = (count: number): number => Math.floor(random() * count);
  const isGrepped = random() < 0.2;
  const all = whole
    .filter(() => random() < 0.7)
    .flat()
    .filter(({ isWarning }) => isWarning || !isGrepped)
    .sort((a, b) => a.atSec - b.atSec);
  // Most log lines come from start-up, but most excerpts should cover a later period.
  const first =
    random() < 0.8 ? Math.max(0, all.findIndex(({ atSec }) => atSec > (recorded.faults[0]?.fromSec ?? 0)) - 5) : 0;
  const from = first + below(all.length - first);
  const lines = all.slice(from, from + Math.ceil(400 ** random()));
  if (lines.length === 0) return excerptOf(recorded, whole, random);
  const logs = recorded.members
    .map((member) => lines.filter((line) => line.member === member))
    .filter((own) => own.length > 0);
  const forms = ['files', 'no prefix', ...Object.keys(PREFIXES)];
  const form = forms[below(forms.length)]!;
  const how = `${lines.length} ${isGrepped ? 'warnings' : 'lines'}, ${form}`;
  if (form === 'files') return pasteOf(recorded, logs, apart(logs), how);
  if (form === 'no prefix') return pasteOf(recorded, logs, { 'etcd.log': textOf(lines) }, how);
  // Each member's lines keep their order.
  const left = new Map(logs.map((own) => [own[0]!.member, [...own]]));
  const turns = lines.map(({ member }) => ({ member, place: random() })).sort((a, b) => a.place - b.place);
  return pasteOf(
    recorded,
    logs,
    {
      'etcd.log': textOf(
        turns.map(({ member }) => left.get(member)!.shift()!),
        PREFIXES[form],
      ),
    },
    how,
  );
}
