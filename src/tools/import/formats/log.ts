/*
 * Reads a text with etcd logs, as users paste it: it may mix several members, other programs, shell prompts and etcdctl output.
 * The result has a `MemberLog` per member, the flags and peers that it logged, and whatever the pasted commands printed.
 *
 * A line is *understood* (a known message), *unread* (an unknown warning) or *routine*; the first two become *events*. A line's
 * *origin* is the host, pod or file that its prefix or heading names. A *writer* is the member that wrote a group of lines.
 */

import { basename } from 'node:path';
import { idsOf, settledIn } from '../log/configurations.ts';
import { withoutCredentials } from '../log/credentials.ts';
import { requireHeapRoom } from '../log/heap.ts';
import { type LogLine, logLines } from '../log/lines.ts';
import { clusterOf, meaningOf, wordsOf, writerOf } from '../log/messages.ts';
import { isPrompt, originBelow } from '../log/prefixes.ts';
import { type KeptLine, type Writer, writersOf } from '../log/writers.ts';
import type { ListedMember, LogEvent, MemberLog, ParsedInput } from '../parsed-input.ts';
import { RANCHER } from '../settings/start.ts';
import { endpointStatus } from './endpoint-status.ts';
import { etcdctlText } from './etcdctl-text.ts';
import type { InputFormat } from './format.ts';
import { memberList } from './member-list.ts';
import { scrapeFormat } from './scrape.ts';

/** What people paste between the lines of a log. */
const EMBEDDED_FORMATS = [scrapeFormat, endpointStatus, memberList, etcdctlText];
/** Matches every text that contains a log, or the output of several commands. */
const LOG_MARKERS =
  /"(?:msg|level)\\?":|\.go:\d| [CEWNI] \| |raft|etcd\S*\]: |:\d\d \S+ etcd: |panic: |fatal error: |flag provided but|etcdserver: |wal: |[$#%] .*etcdctl |^\[\{"/im;
/** A setting in the old text format: `heartbeat = 100ms`. */
const OLD_FLAG = /^(?<name>[a-z][\w -]*?) ?= ?(?<value>\S.*)$/;
/** A frame of Go's stack traces, which follow a panic. */
const STACK_FRAME = /\.go:\d+(?: \+0x\w+)?$|\w\([^ ]*(?:, [^ ]*)*\)$/;
/** Memory that the diagnosis needs per line, in addition to parsing. */
const LINE_BYTES = 300;

export const etcdLog: InputFormat = {
  summary:
    'complete or partial etcd logs from one or more members, as JSON or text; or the log of a client such as kube-apiserver',
  get: '`journalctl -u etcd`, `kubectl logs etcd-...`, `docker logs`, `talosctl logs etcd`, or the files of the container runtime',
  tells:
    'stalls, elections and lost peers, as faults; if the log includes start-up, also the release, the members and all flags',
  read(text, source) {
    if (!LOG_MARKERS.test(text)) return undefined;
    const sorter = new LineSorter(source);
    for (const line of logLines(text)) sorter.add(line);
    sorter.endOutput();
    const { etcdLines, otherEvents, outputs, counts, clusterIds } = sorter;
    if (etcdLines.length === 0 && !sorter.hasClient && outputs.length < 2) return undefined;
    const isRancher = /\b(?:k3s|rke2)(?:\[\d+\])?: |\/var\/lib\/rancher\/(?:k3s|rke2)\//.test(text);
    const writers = writersOf(etcdLines);
    // Lines that cannot be attributed to one member.
    const unsigned = writers.flatMap(({ isMixed, lines }) => (isMixed ? lines : []));
    const events = [...otherEvents, ...unsigned.flatMap(({ event }) => event ?? [])];
    const counted = { ...counts, unsigned: unsigned.length };
    const lines: ParsedInput = { kind: 'log-lines', source, ...counted, events, clusterIds: [...clusterIds] };
    return [
      ...writers.flatMap((writer) => inputsOfWriter(writer, source, isRancher)),
      ...(etcdLines.length + events.length > 0 ? [lines] : []),
      ...latestOf(outputs.flat()),
    ];
  },
};

/** The last status of each member, since the command may have been run repeatedly. */
function latestOf(parsedInputs: readonly ParsedInput[]): readonly ParsedInput[] {
  const keyOf = (each: ParsedInput): unknown => {
    if (each.kind === 'listed-member') return `${each.kind} ${each.memberId || each.endpoints}`;
    return each.kind === 'member-status' || each.kind === 'endpoint-health' ? `${each.kind} ${each.endpoint}` : each;
  };
  return [...new Map(parsedInputs.map((each) => [keyOf(each), each])).values()];
}

/** In the journal, the old format has no levels. Its fatal line is the one right before systemd reports a failure. */
function withFatalMessage(line: LogLine, before: LogLine | undefined): LogLine {
  const isLast = before?.program === 'etcd' && before.level !== 'fatal' && line.atSec! - before.atSec! <= 1;
  if (!isLast || before.origin !== line.origin || !/^etcd.*code=exited, status=1\b/.test(line.message)) return line;
  return { ...line, program: 'etcd', level: 'fatal', message: `${line.message}, after: ${wordsOf(before)}` };
}

/** Sorts the lines of a text into etcd's, those of other programs, and the output of commands. */
class LineSorter {
  readonly etcdLines: KeptLine[] = [];
  /** Warnings of clients and of other programs. */
  readonly otherEvents: LogEvent[] = [];
  /** The parsed output of each pasted command. */
  readonly outputs: (readonly ParsedInput[])[] = [];
  readonly counts = { understood: 0, routine: 0, unread: 0, cut: 0, wrapped: 0 };
  readonly clusterIds = new Set<string>();
  hasClient = false;
  private readonly source: string;
  /** Consecutive lines that are in no log format, buffered because they may be a command's output. */
  private output: LogLine[] = [];
  /** The hosts, pods or files that have already logged a late heartbeat. */
  private readonly lateOrigins = new Set<string>();
  /** The file or pod that the latest heading or prompt names. */
  private heading = '';
  /** Whether the latest prompt ran etcdctl. Output of etcdctl that cannot be parsed counts as unread, never as routine. */
  private isOfEtcdctl = false;
  private lastSec: number | undefined = undefined;
  private lines = 0;
  private previous: LogLine | undefined = undefined;

  constructor(source: string) {
    this.source = source;
  }

  add(line: LogLine): void {
    if (++this.lines % 1024 === 0) requireHeapRoom(LINE_BYTES * this.lines, this.source);
    [line, this.previous] = [withFatalMessage(line, this.previous), line];
    const { message, program } = line;
    const heading = program === 'none' || isPrompt(message) ? originBelow(message) : undefined;
    const meaning = heading === undefined ? meaningOf(line) : undefined;
    const isKnown = meaning !== undefined && meaning.kind !== 'unread';

    // Buffer what may be the output of a command.
    if (heading === undefined && program === 'none' && !isKnown && !message.startsWith('```')) {
      // etcdctl writes its JSON in one line.
      const isJson = /^\[?\{".*[\]}]$/.test(message);
      if (isJson) this.endOutput();
      this.output.push(line);
      if (isJson) this.endOutput();
      return;
    }

    // Any other line ends that output. A heading, prompt or code fence only sets the context for the lines below.
    this.endOutput();
    this.isOfEtcdctl = heading !== undefined && /\betcdctl .*(?:endpoint|alarm|member|check) /.test(message);
    this.heading = heading ?? this.heading;
    this.lastSec = line.atSec ?? this.lastSec;
    if (heading !== undefined || message.startsWith('```')) return;

    // Count the line. Of another program's line, only the event is kept.
    const event = this.count(line, meaning);
    this.hasClient ||= program === 'client';
    if (program === 'client' || (program !== 'etcd' && !isKnown)) {
      if (event !== undefined) this.otherEvents.push(event);
      return;
    }

    // The line is etcd's. To save memory, its fields are kept only if they may state a flag or the database size.
    const cluster = clusterOf(line);
    if (cluster !== undefined) this.clusterIds.add(cluster);
    const { fields } = line;
    const hasSettingsOrSize =
      meaning?.kind === 'started' ||
      'data-dir' in fields ||
      'current-db-size-bytes' in fields ||
      'quota-size-bytes' in fields ||
      OLD_FLAG.test(message);
    const origin = line.origin || this.heading;
    // The first late heartbeat names the interval.
    const isFirstLate = meaning?.kind === 'late-heartbeat' && !this.lateOrigins.has(origin);
    if (isFirstLate) this.lateOrigins.add(origin);
    this.etcdLines.push({
      atSec: this.lastSec,
      id: writerOf(line),
      origin,
      event,
      whole: hasSettingsOrSize || isFirstLate ? line : undefined,
    });
  }

  /** Parses the buffered lines as the output of a command. If no format fits, they count as lines of other programs. */
  endOutput(): void {
    const lines = this.output;
    if (lines.length === 0) return;
    this.output = [];
    const text = `${lines.map(({ message }) => message).join('\n')}\n`;
    const parsedInputs = EMBEDDED_FORMATS.reduce<ReturnType<InputFormat['read']>>(
      (found, { read }) => found ?? read(text, this.source),
      undefined,
    );
    if (parsedInputs !== undefined) this.outputs.push(parsedInputs);
    else for (const line of lines) this.addOtherLine(this.isOfEtcdctl ? { ...line, level: 'warn' } : line);
  }

  private addOtherLine(line: LogLine): void {
    const event = this.count(line, STACK_FRAME.test(line.message) ? undefined : meaningOf(line));
    if (event !== undefined) this.otherEvents.push(event);
  }

  /** Adds a line to `counts`. @returns its event; undefined if the line is routine */
  private count(line: LogLine, found: ReturnType<typeof meaningOf>): LogEvent | undefined {
    const { damage } = line;
    // A truncated line that looks routine counts as unread: with its missing fields, it might mean something else.
    const meaning =
      damage === 'cut' && found === undefined ? meaningOf({ ...line, message: '', level: 'warn' }) : found;
    this.counts[meaning === undefined ? 'routine' : meaning.kind === 'unread' ? 'unread' : 'understood']++;
    if (damage !== undefined) this.counts[damage]++;
    const atSec = line.atSec ?? this.lastSec;
    // With the spread first, V8 gives each event a shape of its own, which takes several times the time and memory.
    return (
      meaning && {
        atSec,
        source: this.source,
        line: line.number,
        message: withoutCredentials(wordsOf(line)),
        isFatal: line.level === 'fatal',
        damage,
        ...meaning,
      }
    );
  }
}

function inputsOfWriter(
  { id, origin, isMixed, lines: given }: Writer,
  source: string,
  isRancher: boolean,
): readonly ParsedInput[] {
  const lines = given.toSorted((a, b) => (a.atSec ?? 0) - (b.atSec ?? 0));
  const events = lines.flatMap(({ event }) => event ?? []);
  const settingLines = lines.flatMap(({ whole }) => whole ?? []);
  const last = (field: string): unknown => settingLines.findLast(({ fields }) => field in fields)?.fields[field];
  const flags = flagsIn(lines);
  const urls = (flag: string): readonly string[] => flags?.[flag]?.split(',').filter((url) => url !== '') ?? [];
  const sizeBytes = last('current-db-size-bytes');
  const log: MemberLog = {
    kind: 'member-log',
    source,
    memberId: id,
    name: flags?.['name'] ?? last('name')?.toString(),
    origin: origin || basename(source).replace(/(?:\.(?:gz|txt|log|json))+$/i, ''),
    isPrefixed: origin !== '',
    endpoints: urls('advertise-client-urls'),
    peerUrls: urls('initial-advertise-peer-urls'),
    version: flags?.['etcd-version'],
    database:
      typeof sizeBytes === 'number'
        ? { sizeBytes, inUseBytes: Number(last('current-db-size-in-use-bytes') ?? sizeBytes) }
        : undefined,
    lines: lines.length,
    timesSec: lines.flatMap(({ atSec }) => atSec ?? []),
    events,
  };
  const own = [...(isMixed ? [] : [log]), ...loggedMembers(log)];
  const settings = { kind: 'settings', source, memberId: id, usual: isRancher ? RANCHER : {} } as const;
  if (flags !== undefined) return [...own, { ...settings, form: 'log', flags, version: log.version }];
  // The log lacks the startup lines, but some warnings state a flag. The form `variables` implies nothing about the other
  // flags.
  const named = { 'heartbeat-interval': last('heartbeat-interval'), 'quota-backend-bytes': last('quota-size-bytes') };
  const known = Object.entries(named).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, String(value)]]));
  const partialSettings: ParsedInput = { ...settings, form: 'variables', flags: Object.fromEntries(known) };
  return [...own, ...(known.length > 0 || isRancher ? [partialSettings] : [])];
}

/** A member logs the others as it starts, and when they are added or removed. membership.ts works out their roles. */
function loggedMembers(log: MemberLog): readonly ListedMember[] {
  const peerUrlsById = new Map<string, readonly string[]>();
  for (const { kind, other, address } of log.events) {
    if (other === undefined) continue;
    if (kind === 'member-removed' || kind === 'member-rejected') peerUrlsById.delete(other);
    if (kind === 'member-added') peerUrlsById.set(other, address?.split(',') ?? []);
  }
  for (const id of settledIn(log).flatMap(idsOf)) if (!peerUrlsById.has(id)) peerUrlsById.set(id, []);
  const unknown = { name: undefined, endpoints: [], isLearner: false };
  return [...peerUrlsById].map(([memberId, peerUrls]) => ({
    kind: 'listed-member',
    source: log.source,
    memberId,
    peerUrls,
    ...unknown,
  }));
}

type Pair = readonly [name: string, value: unknown];

const FLAG_BY_LOGGED_NAME: Readonly<Record<string, string>> = {
  heartbeat: 'heartbeat-interval',
  election: 'election-timeout',
  'quota-size-bytes': 'quota-backend-bytes',
};

/** The flags that etcd logged at its latest start, including defaults. Source: etcd, server/embed/etcd.go: print. */
function flagsIn(lines: readonly KeptLine[]): Readonly<Record<string, string>> | undefined {
  const startIndex = lines.findLastIndex(({ event }) => event?.kind === 'started');
  const start = lines[startIndex]?.whole;
  // In JSON, the flags are fields of the start line. The old text format starts with the version, and has one line per flag.
  const old = lines.slice(startIndex + 1).flatMap(({ whole }): readonly Pair[] => {
    const { name, value } = OLD_FLAG.exec(whole?.message ?? '')?.groups ?? {};
    return name === undefined ? [] : [[name, value]];
  });
  const version = /: (\d\S+)/.exec(start?.message ?? '')?.[1];
  const pairs: readonly Pair[] =
    start !== undefined && version === undefined ? Object.entries(start.fields) : [['etcd-version', version], ...old];
  const flags = Object.fromEntries(
    pairs.flatMap(([name, value]) =>
      value === undefined
        ? []
        : [[FLAG_BY_LOGGED_NAME[name] ?? name.toLowerCase().replaceAll(' ', '-'), String(value)]],
    ),
  );
  return 'election-timeout' in flags || 'name' in flags ? flags : undefined;
}
