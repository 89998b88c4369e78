/* Reads the output of `ping` and `fping`. One text may hold several runs; each gives a target, an RTT and a loss ratio. */

import { median } from '../../../run/statistics/statistics.ts';
import type { Ping } from '../parsed-input.ts';
import type { InputFormat } from './format.ts';

/** The first line of a run: `PING m2 (192.0.2.2) 56(84) bytes`, possibly with the sender's address. */
const UNIX =
  /^PING6?(?:\([^)]*\))? (?:(?<own>\S+) --> )?(?<host>[^\s(]+?):?(?: ?\((?:\S+ \()?(?<address>[^)]+)\)+| |$)(?:.*? from (?<from>[\w.:]+))?/;
/** The first line of a run: `Pinging m2 [192.0.2.2] with 32 bytes of data:`, in any language. */
const WINDOWS =
  /(?<host>[\w.-]+) \[(?<address>[\da-f.:]+)\]|(?<alone>\d+\.\d+\.\d+\.\d+|[\da-f]*:[\da-f]*:[\da-f:]+)(?= .*\b32\b.*:\s*$)/i;
/** Recognises a reply by its TTL or IPv6 hop limit. For IPv6, Windows prints neither, but only the address and the time. */
const IS_REPLY = /\b(?:ttl|hlim)\b|[\da-f]*:[\da-f]*:[\da-f:]+: \S+[=<]\d+ ?ms\s*$/i;
/** `root@m1:~# ping m2`, as it is copied from a terminal. */
const PROMPT = /^\[?[\w.-]+@(?<from>[\w.-]+)\b.*[$#%>] *(?:sudo )?f?ping\b/;
/** `time=10.3 ms`, `Zeit=10ms`, `tiempo<1ms`. */
const REPLY = /(?<sign>[=<]) ?(?<ms>\d+(?:[.,]\d+)?) ?ms\b/;
const SUMMARY = /min\/avg\/max(?:\/[\w-]+)? = [\d.,]+\/(?<ms>[\d.,]+)\//;
/** `fping -c 10 m2 m3`. */
const FPING = /^(?<host>\S+) +: xmt\/rcv\/%loss = .*?(?<loss>\d+)%(?:, min\/avg\/max = [\d.]+\/(?<ms>[\d.]+)\/)?/;
const LOSS = /(?<percent>\d+(?:[.,]\d+)?) ?%/;
/** The RTT that is assumed for `time<1ms`, which is within one site. */
const UNDER_1_MS = 0.3;

/** One run of `ping`, as far as it has been read. */
interface Run {
  readonly to: readonly string[];
  readonly from: string | undefined;
  readonly timesMs: number[];
  averageMs: number | undefined;
  lossRatio: number;
}

export const pingOutput: InputFormat = {
  summary: 'the output of `ping` (Linux, BSD, macOS or Windows) or `fping`',
  get: '`ping -c 10 etcd-2 > etcd-1.txt`, where the file is named after the member that sends the pings',
  tells: 'RTTs between members',
  longest: 2e6,
  read(text, source) {
    const runs = runsIn(text.split('\n'));
    if (
      !runs.some(
        ({ timesMs, averageMs, lossRatio }) => timesMs.length > 0 || averageMs !== undefined || lossRatio === 1,
      )
    )
      return undefined;
    return runs.map(({ to, from, timesMs, averageMs, lossRatio }): Ping => {
      // Prefer the median: the first packet may have waited for a name or an address, which skews the average.
      const ms = timesMs.length > 0 ? median(timesMs) : averageMs;
      return { kind: 'ping', source, from, to, us: ms === undefined ? undefined : Math.round(ms * 1000), lossRatio };
    });
  },
};

function runsIn(lines: readonly string[]): readonly Run[] {
  const runs: Run[] = [];
  let from: string | undefined;
  let current: Run | undefined;
  const begin = (...to: readonly (string | undefined)[]): Run => {
    const run = { to: to.filter((name) => name !== undefined), from, timesMs: [], averageMs: undefined, lossRatio: 0 };
    runs.push(run);
    current = run;
    return run;
  };
  // Several pings may write into one file at the same time.
  const latestRunTo = (words: readonly (string | undefined)[]) =>
    runs.findLast(({ to }) => to.some((name) => words.includes(name)));
  for (const line of lines) {
    // Does this line begin a run, or the statistics of one?
    from = PROMPT.exec(line)?.groups?.['from'] ?? from;
    const fping = FPING.exec(line)?.groups;
    const unix = UNIX.exec(line)?.groups;
    const isReply = IS_REPLY.test(line);
    const windows = isReply || unix !== undefined ? undefined : WINDOWS.exec(line)?.groups;
    const statistics = /^--- (?<host>\S+) f?ping6? statistics ---/.exec(line)?.groups;
    if (fping !== undefined) {
      const run = begin(fping['host']);
      run.lossRatio = Number(fping['loss']) / 100;
      run.averageMs = fping['ms'] === undefined ? undefined : Number(fping['ms']);
    } else if (unix !== undefined) {
      from = unix['from'] ?? unix['own'] ?? from;
      begin(unix['host'], unix['address']);
    } else if (windows !== undefined) {
      begin(windows['host'] ?? windows['alone'], windows['address']);
    } else if (statistics !== undefined) {
      // BSD's ping6 begins with the address alone, and ends with the name.
      const unnamed = current?.averageMs === undefined && current?.to.length === 1 && current.to[0]!.includes(':');
      current = latestRunTo([statistics['host']]) ?? (unnamed ? current : begin(statistics['host']));
    }

    // Add the line's RTT, average or loss to its run.
    const run = (isReply && latestRunTo(line.split(/[\s(),]+|: /))) || current;
    if (run === undefined || fping !== undefined) continue;
    const { sign, ms } = (isReply && REPLY.exec(line)?.groups) || {};
    if (ms !== undefined) run.timesMs.push(sign === '<' ? UNDER_1_MS : Number(ms.replace(',', '.')));
    run.averageMs = Number(SUMMARY.exec(line)?.groups?.['ms']?.replace(',', '.')) || run.averageMs;
    const loss = /packet|\(/.test(line) ? LOSS.exec(line)?.groups?.['percent'] : undefined;
    if (loss !== undefined) run.lossRatio = Number(loss.replace(',', '.')) / 100;
  }
  return runs;
}
