/*
 * Parses log text into entries with a time, a level, a message and fields. It reads zap's JSON and the text formats in `FORMS`.
 *
 * A line may have a *prefix* from whatever collected it, such as journald's `Mar 01 10:04:14 cp1 etcd[812]: `. Pasted logs may
 * be damaged: an entry is *wrapped* if it was broken across several lines, and *cut* if a part of it is missing.
 */

import { isObject } from '../../../engine/shape.ts';
import { prefixOf, SYSLOG } from './prefixes.ts';

/** One entry of a log. */
export interface LogLine {
  /** In its file, from 1. */
  readonly number: number;
  /** Unix time; undefined if neither the line nor its prefix has one. */
  readonly atSec: number | undefined;
  /** Errors count as warnings, and panics as fatal. */
  readonly level: 'info' | 'warn' | 'fatal';
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /** The host, pod or container in its prefix; '' without one. */
  readonly origin: string;
  /** Who wrote the line, judging by its format. `none`: the line is in no log format, and may be anything. */
  readonly program: 'etcd' | 'client' | 'other' | 'none';
  /** A wrapped line has been joined again. A cut line keeps only its complete fields. */
  readonly damage: 'cut' | 'wrapped' | undefined;
}

interface Entry extends Omit<LogLine, 'number'> {
  /** The time in its prefix, which may be local and lack the year. `atSec` is the line's own. */
  readonly prefixSec: number | undefined;
}

/** A container runtime splits long lines: all parts but the last are marked P. Source: Kubernetes, kubelet/kuberuntime/logs. */
const CRI_PART = /^\S+ std(?:out|err) P /;
const CRI_PREFIX = /^\S+ std(?:out|err) [PF] /;
/** A terminal spreads an entry over this many lines at most. */
const MAX_PIECES = 64;

/** Yields the entries of a log, and skips empty lines. */
export function* logLines(text: string): Generator<LogLine> {
  let [position, number] = [0, 0];
  const nextLine = (): string => {
    const end = text.indexOf('\n', position);
    const line = text.slice(position, end < 0 ? undefined : end);
    [position, number] = [position + line.length + 1, number + 1];
    return line;
  };
  /** Joins an incomplete line with the following ones. If they do not complete it, the position is restored. */
  const joined = (first: string): Entry | undefined => {
    const before = [position, number] as const;
    let line = first;
    for (let i = 0; i < MAX_PIECES && position < text.length; i++) {
      const piece = nextLine();
      if (/\{\\?"level/.test(piece)) break;
      line += piece;
      const entry = piece.includes('}') ? entryIn(line) : undefined;
      if (entry !== undefined && entry.damage === undefined) return { ...entry, damage: 'wrapped' };
    }
    [position, number] = before;
    return undefined;
  };
  const lastSecByOrigin = new Map<string, number>();
  let offsetSec: number | undefined;
  while (position < text.length) {
    let line = nextLine();
    const first = number;
    for (let part = line; CRI_PART.test(part) && position < text.length; line += part.replace(CRI_PREFIX, ''))
      part = nextLine();
    if (line.trim() === '') continue;
    const alone = entryIn(line);
    const isIncomplete =
      alone.damage === 'cut' || (line === '{' && /^\s*"level"/.test(text.slice(position, position + 20)));
    const entry = (isIncomplete ? joined(line) : undefined) ?? alone;

    // An entry without a timestamp gets that of its prefix.
    if (entry.atSec === undefined && entry.prefixSec !== undefined) offsetSec ??= offsetIn(text);
    const ownSec = entry.atSec ?? (entry.prefixSec && entry.prefixSec + offsetSec!);
    // Syslog and Raft's text format have whole seconds. Such a line keeps its order by taking the previous line's exact time.
    const lastSec = lastSecByOrigin.get(entry.origin) ?? 0;
    const atSec = ownSec === Math.floor(lastSec) ? lastSec : ownSec;
    lastSecByOrigin.set(entry.origin, atSec ?? lastSec);
    const { level, message, fields, origin, program, damage } = entry;
    yield { number: first, atSec, level, message, fields, origin, program, damage };
  }
}

/** The offset from a prefix's time to the line's own: missing years and a time zone, so it is rounded to 15 minutes. */
function offsetIn(text: string): number {
  for (const line of text.slice(0, 1e6).split('\n')) {
    const { atSec, prefixSec } = entryIn(line);
    if (atSec !== undefined && prefixSec !== undefined) return Math.round((atSec - prefixSec) / 900) * 900;
  }
  return 0;
}

/** The text formats. Each has the groups `level` and `msg`. */
const FORMS: readonly (readonly [RegExp, program?: 'etcd' | 'other'])[] = [
  // zap for the console
  [
    /(?<ts>\d{4}-\d\d-\d\dT[\d:.]+\S*)\s+(?<level>[a-z]+)\s+(?:[\w.-]+\s+)?(?<caller>\S+\.go:\d+)\s+(?<msg>.*?)(?:\s+(?<rest>\{".*))?$/,
  ],
  // capnslog: etcd up to 3.3, and the default of 3.4
  [/(?<ts>\d{4}-\d\d-\d\d [\d:.]{8,}) (?<level>[CEWNID]) \| (?:[\w/.-]+: )?(?<msg>.*)/, 'etcd'],
  [/raft ?(?<ts>\d{4}\/\d\d\/\d\d [\d:.]{8,}) (?:(?<level>[A-Z]+): )?(?<msg>.*)/, 'etcd'],
  // gRPC
  [/(?<level>INFO|WARNING|ERROR): (?<ts>\d{4}\/\d\d\/\d\d [\d:]{8}) (?<msg>.*)/, 'other'],
  // klog, of Kubernetes
  [/(?<!\S)(?<level>[IWEF])\d{4} [\d:.]{8,} +\d+ \S+\] (?<msg>.*)/, 'other'],
  // logrus, of K3s, RKE2 and k0s
  [/time="(?<ts>[^"]+)" level=(?<level>\w+) msg=(?<msg>.*)/, 'other'],
  // Go's flags and runtime
  [/(?=(?<level>f)lag provided but not defined: )(?<msg>.*)/, 'etcd'],
  [/(?<![^\s:])(?=(?<level>panic|fatal(?= error))(?: error)?: )(?<msg>.*)/, 'etcd'],
];

/** The packages of etcd's server, as zap names the caller. */
const CALLER =
  /^(?:etcdmain|embed|etcdserver|rafthttp|membership|wal|snap|mvcc|backend|schema|storage|lease|apply|txn|v3rpc|etcdhttp|api|auth|version|netutil|osutil|fileutil|traceutil|(?:raft|bbolt)(?:\/v3)?(?:@\S+)?|v3@\S+)\//;
/** An API server logs a trace only of a slow call, though not as a warning. */
const SLOW_TRACE = /\bTrace\[\d+\]: .*\(total time: /;
/** What etcd's client library writes, or returns to the program that logs it. */
const OF_CLIENT = /retrying of unary invoker|grpc: addrConn|Server\.Dial|etcdserver: |etcd-endpoints:|:2379\b/;
/** Words of a warning, for lines that have no level. */
const ALARMING =
  /\b(?:warn(?:ing)?|error|fatal|panic|fail(?:ed|ure)|cannot|unable|refused|killed|mismatch|corrupted|timed out|too long|timeout \w+)\b/i;

/**
 * Parses one line. It tries k0s's, Docker's and journald's wrappers, zap's JSON, `FORMS`, truncated JSON, and last plain text.
 */
function entryIn(line: string): Entry {
  const ofK0s = line.includes('component=etcd') ? /time="[^"]+" level=\w+ msg=("(?:[^"\\]|\\.)*")/.exec(line) : null;
  if (ofK0s !== null) return entryIn(line.slice(0, ofK0s.index) + String(jsonIn(ofK0s[1]!) ?? ''));
  const brace = line.search(/\{\s*"/);
  const whole = brace < 0 ? undefined : jsonIn(line.slice(brace, line.lastIndexOf('}') + 1));
  const fields = isObject(whole) ? whole : {};
  // Docker's files, and `journalctl -o json`, have each line inside JSON of their own.
  const inner = fields['log'] ?? fields['MESSAGE'];
  if (typeof inner === 'string') {
    const entry = entryIn(inner.trimEnd());
    const prefixSec = secondsIn(fields['time'] ?? Number(fields['__REALTIME_TIMESTAMP']) / 1e6);
    return { ...entry, prefixSec, origin: String(fields['_HOSTNAME'] ?? '') };
  }
  if (typeof fields['msg'] === 'string') return entryOf(line.slice(0, brace), fields);
  for (const [form, program] of FORMS) {
    const match = form.exec(line);
    if (match === null) continue;
    const { rest, ...groups } = match.groups!;
    return entryOf(line.slice(0, match.index), { ...completeFields(rest ?? ''), ...groups }, program);
  }
  if (whole === undefined && /\{\\?"level\\?":|"(?:caller|msg)":"/.test(line)) {
    const prefix = line.slice(0, Math.max(brace, 0));
    const msg = /"msg":"(.*)/.exec(line)?.[1] ?? line.slice(prefix.length);
    return { ...entryOf(prefix, { msg: `… ${msg}`, ...completeFields(line) }), damage: 'cut' };
  }
  // To the journal, capnslog writes nothing but the message.
  const { prefix = '', unit = '' } = SYSLOG.exec(line)?.groups ?? {};
  const msg = line.slice(prefix.length);
  const level = ALARMING.test(msg) ? 'warn' : 'info';
  return entryOf(prefix, { msg, level }, prefix === '' ? 'none' : /^etcd/.test(unit) ? 'etcd' : 'other');
}

/** @param form the program that the line's format implies; undefined for zap, where the `caller` field decides */
function entryOf(prefix: string, fields: LogLine['fields'], form?: LogLine['program']): Entry {
  const [message, caller] = [String(fields['msg']), String(fields['caller'] ?? 'etcdserver/')];
  const { origin, time } = prefixOf(prefix);
  const isTrace = SLOW_TRACE.test(message);
  const level = isTrace ? 'warn' : (LEVELS[String(fields['level'] ?? fields['lvl']).toLowerCase()] ?? 'info');
  const program = form ?? (CALLER.test(caller) || level === 'fatal' ? 'etcd' : 'other');
  const isClient =
    isTrace ||
    /retry_interceptor/.test(caller) ||
    (String(fields['environment-variable'] ?? message).includes('ETCDCTL_') && form !== 'none') ||
    fields['logger'] === 'etcd-client' ||
    (program === 'other' && level !== 'info' && OF_CLIENT.test(message));
  return {
    atSec: secondsIn(fields['ts']),
    prefixSec: secondsIn(time),
    level,
    message,
    fields,
    origin,
    program: isClient ? 'client' : program,
    damage: undefined,
  };
}

const LEVELS: Readonly<Record<string, LogLine['level']>> = Object.fromEntries([
  ...['w', 'warn', 'warning', 'e', 'error'].map((name) => [name, 'warn']),
  ...['c', 'f', 'fatal', 'panic', 'dpanic'].map((name) => [name, 'fatal']),
]);

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The fields of a JSON object that may lack its start or its end. */
function completeFields(text: string): LogLine['fields'] {
  const pairs = text.matchAll(/"([\w -]+)": ?("(?:[^"\\]|\\.)*"|[\d.]+(?=[,}])|true|false|\[[^\]]*\])/g);
  return Object.fromEntries([...pairs].map(([, name, value]) => [name, jsonIn(value!)]));
}

/** Syslog's times have no year. They get this one, a leap year before etcd existed. */
export const NO_YEAR = 1972;

/** Unix time, ISO 8601 and its relatives, or syslog's form. A time without a zone is taken as UTC. */
function secondsIn(time: unknown): number | undefined {
  if (typeof time === 'number') return time > 0 && time < 1e10 ? time : undefined;
  if (typeof time !== 'string') return undefined;
  const iso = time
    .replaceAll('/', '-')
    .replace(' ', 'T')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2');
  const full = /^\d/.test(time) ? `${iso}${/(?:Z|[+-]\d\d:\d\d)$/.test(iso) ? '' : 'Z'}` : `${NO_YEAR} ${time} UTC`;
  return Date.parse(full) / 1000 || undefined;
}

const SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 1e-3, us: 1e-6, µs: 1e-6, ns: 1e-9 };

/** A duration as Go writes it, `1m2.5s`, or a number of seconds. @returns 0 for anything else */
export function durationSec(value: unknown): number {
  if (typeof value === 'number') return value;
  const parts = [...String(value).matchAll(/([\d.]+)(h|ms|m|s|[uµ]s|ns)/g)];
  return parts.reduce((sum, [, number, unit]) => sum + Number(number) * SECONDS[unit!]!, 0) || 0;
}
