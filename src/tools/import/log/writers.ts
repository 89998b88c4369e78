import type { LogEvent } from '../parsed-input.ts';
import type { LogLine } from './lines.ts';

/** The parts of an etcd log line that are kept after parsing. */
export interface KeptLine {
  readonly atSec: number | undefined;
  /** The id of the member that wrote the line, if the line has it. */
  readonly id: string | undefined;
  /** The host, pod or file that the line's prefix or heading names; '' if there is none. */
  readonly origin: string;
  /** Undefined for a routine line. */
  readonly event: LogEvent | undefined;
  /** The full line; kept only if it has information on settings or the database. */
  readonly whole: LogLine | undefined;
}

/** The lines of one member, or of several that cannot be told apart. */
export interface Writer {
  /** Undefined if none of its lines names it. */
  readonly id: string | undefined;
  /** The `origin` of its lines; '' if they have none, or if several writers share it. */
  readonly origin: string;
  /** Whether the lines may be from several members. */
  readonly isMixed: boolean;
  readonly lines: readonly KeptLine[];
}

/** Threads of one process write their lines a little out of order, s. */
const DISORDER_SEC = 1;

/**
 * Groups log lines by the member that wrote them. Most have no id, so it follows from their prefix, or from the only id in their
 * log.
 */
export function writersOf(all: readonly KeptLine[]): readonly Writer[] {
  return [...Map.groupBy(all, ({ origin }) => origin)].flatMap(([origin, lines]): readonly Writer[] => {
    if (hasOneWriter(lines)) return [{ id: idIn(lines), origin, isMixed: false, lines }];
    const parts = splitPastedLogs(lines);
    const attributed = parts.every(hasOneWriter)
      ? parts.flatMap((part) => {
          const id = idIn(part);
          return part.map((line) => ({ ...line, id }));
        })
      : lines;
    return [...Map.groupBy(attributed, ({ id }) => id)].map(([id, own]) => ({
      id,
      origin: '',
      isMixed: id === undefined,
      lines: own,
    }));
  });
}

const idIn = (lines: readonly KeptLine[]): string | undefined => lines.find(({ id }) => id !== undefined)?.id;

/** Whether nothing shows a second writer: another id or name, or a line that names the first writer as its peer. */
function hasOneWriter(lines: readonly KeptLine[]): boolean {
  const first = idIn(lines);
  const names = new Set(lines.flatMap(({ whole }) => whole?.fields['name'] ?? []));
  return (
    names.size < 2 &&
    (first === undefined || lines.every(({ id = first, event }) => id === first && peerIn(event) !== first))
  );
}

const ABOUT_PEERS: readonly LogEvent['kind'][] = ['late-heartbeat', 'peer-lost', 'probe-failed', 'peer-back', 'clock'];

/** The id of the peer that a line is about, which therefore cannot have written it. */
export function peerIn(event: LogEvent | undefined): string | undefined {
  return event !== undefined && ABOUT_PEERS.includes(event.kind) ? event.other : undefined;
}

/** Logs that were pasted one below the other: the next one begins where time runs back. */
function splitPastedLogs(lines: readonly KeptLine[]): readonly (readonly KeptLine[])[] {
  const parts: KeptLine[][] = [[]];
  let lastSec = 0;
  for (const line of lines) {
    const { atSec = lastSec } = line;
    if (atSec < lastSec - DISORDER_SEC) parts.push([]);
    parts.at(-1)!.push(line);
    lastSec = atSec;
  }
  return parts;
}
