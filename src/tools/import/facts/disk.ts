/*
 * Derives the disk model of an imported member from its fsync latencies. They come from a Prometheus history
 * (`diskWithPhases`), from its scrapes (`diskOf`), or from a `fio` test (`testedDisk`).
 *
 * `gained` is the increase of the metrics over an interval. An `Annotated` is a scenario value with a note on how it is known.
 */

import { dirname } from 'node:path';
import { greatest, sum } from 'd3-array';
import { UsageError } from '../../../cli/failure.ts';
import { type HistogramBucket, meanUs as meanOf } from '../../../engine/index.ts';
import { median } from '../../../run/statistics/statistics.ts';
import { measuredDisk } from '../../../scenario/disks.ts';
import { durationText } from '../../../words/duration.ts';
import { listed } from '../../../words/list.ts';
import { type Annotated, derived, read } from '../annotated.ts';
import { ownIdOf } from '../member-ids.ts';
import { type MeasuredMember, memberWith } from '../members.ts';
import { type DiskHistory, type DiskInterval, type DiskTest, inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { FSYNC, Samples } from '../samples.ts';
import { memberCalled, membersInFileName } from '../table-names.ts';

/** Minimum number of fsyncs for a disk model. */
const MIN_FSYNCS = 100;

/**
 * A mean fsync below this is little more than a system call: the data are in memory, or in a protected cache. A virtual disk
 * needs this long in CPU time alone. The limit allows for in-memory fsyncs that have to wait for a core.
 */
const IN_MEMORY_US = 250;

/** Throws a UsageError if a scrape's histogram of fsyncs is inconsistent, or does not match the member's earlier scrape. */
export function refuseDamagedFsyncs(parsedInputs: readonly ParsedInput[], members: readonly MeasuredMember[]): void {
  const scrape = inputsOfKind(parsedInputs, 'member-scrape').find(({ samples }) => !samples.isCumulative(FSYNC));
  const damaged = scrape === undefined ? members.find(hasDamagedIncrease)?.scrapes : [scrape];
  if (damaged === undefined) return;
  const sources = listed([...new Set(damaged.map(({ source }) => source))]);
  throw new UsageError(
    `${sources}: the histogram ${FSYNC} is damaged: expected numeric bounds that are the same in every scrape, and counts that never fall`,
    'get these metrics again, with all lines of the histogram',
  );
}

/** If the earlier scrape lacks a bucket, its increase is too high. The next bucket reveals that, so the last needs its own check. */
function hasDamagedIncrease({ gained, scrapes, isSinceStart }: MeasuredMember): boolean {
  if (isSinceStart) return false;
  const lastBoundUs = (samples: Samples): number => samples.histogram(FSYNC).at(-1)?.upToUs ?? Number.NaN;
  return !gained.isCumulative(FSYNC) || lastBoundUs(scrapes[0]!.samples) < lastBoundUs(gained);
}

/** The disk of a member, as its fsyncs show it. @returns undefined if there were too few */
export function diskOf({ gained }: MeasuredMember): Annotated | undefined {
  const buckets = gained.histogram(FSYNC);
  const count = timedFsyncs(gained);
  if (count < MIN_FSYNCS) return undefined;
  const meanUs = ((gained.value(`${FSYNC}_sum`) ?? 0) * 1e6) / count;
  // A scrape that was filtered for buckets has no sum.
  const mean = meanUs > 0 ? `, ${Number((meanUs / 1000).toPrecision(2))} ms on average` : '';
  const fsyncs = fsyncsOf(gained);
  const isFitted = !buckets.some(({ upToUs }) => upToUs === fsyncs.at(-1)!.upToUs);
  return read(
    measuredDisk(fsyncs, meanUs > 0 && meanUs < IN_MEMORY_US ? 'memory' : 'virtual-disk'),
    `${FSYNC}: ${count} fsyncs${mean}${isFitted ? '; the last bound is fitted to that mean' : ''}`,
  );
}

/** The number of fsyncs in the histogram; 0 if a filter has removed its bounds, so that it does not show how long they took. */
export function timedFsyncs(samples: Samples): number {
  const buckets = trimmed(samples.histogram(FSYNC));
  const hasBound = buckets.some(({ upToUs }) => upToUs > 0 && Number.isFinite(upToUs));
  return hasBound ? buckets.at(-1)!.cumulativeCount : 0;
}

/** The longest fsync is at most this multiple of the last bound: 14 minutes, with etcd's buckets. */
const MAX_STALL_FACTOR = 100;

/**
 * The histogram of fsyncs. The unbounded bucket does not show how long its fsyncs took, but the histogram's sum may. If the sum
 * contradicts the simulator's assumption (engine/histogram.ts), that bucket gets the bound with which the mean is the measured one.
 */
function fsyncsOf(samples: Samples): readonly HistogramBucket[] {
  const buckets = trimmed(samples.histogram(FSYNC));
  const [bounded, open] = [buckets.slice(0, -1), buckets.at(-1)];
  const lastUs = bounded.at(-1)?.upToUs;
  const sumUs = (samples.value(`${FSYNC}_sum`) ?? 0) * 1e6;
  if (open?.upToUs !== Number.POSITIVE_INFINITY || !lastUs || !(sumUs > 0)) return buckets;
  const closedAt = (upToUs: number) => [...bounded, { ...open, upToUs }];
  const sumWith = (upToUs: number) => open.cumulativeCount * meanOf({ kind: 'histogram', buckets: closedAt(upToUs) });
  // The other buckets leave their values uncertain by a factor of 2, so only a sum beyond that proves longer stalls.
  const assumedUs = sumWith(open.upToUs);
  if (sumUs >= assumedUs && sumUs <= 2 * assumedUs) return buckets;
  let factor = 1.02;
  while (factor < MAX_STALL_FACTOR && sumWith(factor * lastUs) < sumUs) factor *= 1.02;
  return closedAt(Math.round(factor * lastUs));
}

/** Leaves out the buckets below the shortest and above the longest value, which say nothing. */
function trimmed(buckets: readonly HistogramBucket[]): readonly HistogramBucket[] {
  const total = buckets.at(-1)?.cumulativeCount ?? 0;
  const first = buckets.findIndex(({ cumulativeCount }) => cumulativeCount > 0);
  const last = buckets.findIndex(({ cumulativeCount }) => cumulativeCount === total);
  return buckets.slice(Math.max(first - 1, 0), last + 1);
}

/** A disk is slow while its fsyncs take this many times as long as usual, and at least this much longer. */
const SLOW_FACTOR = 3;
const SLOW_MARGIN_SEC = 0.005;

/** Minimum number of fsyncs in an interval between two samples of Prometheus. */
const MIN_FSYNCS_PER_INTERVAL = 20;

/** Minimum number of slow intervals that count as slow phases. */
const MIN_SLOW_INTERVALS = 2;

/**
 * A disk that alternates between normal and slow phases. A slow phase is a run of consecutive slow intervals.
 *
 * @returns undefined if the history is too short, or if the disk was slow hardly ever or most of the time
 */
export function diskWithPhases(member: MeasuredMember, histories: readonly DiskHistory[]): Annotated | undefined {
  const history = histories.find(({ endpoint }) => member.knownAs.includes(endpoint));
  const intervals =
    history?.intervals.filter(
      ({ gained }) => Math.min(fsyncCount(gained), timedFsyncs(gained)) >= MIN_FSYNCS_PER_INTERVAL,
    ) ?? [];
  if (intervals.length < 5) return undefined;
  const usualSec = median(intervals.map(meanSec));
  const isSlow = (each: DiskInterval) => meanSec(each) > Math.max(SLOW_FACTOR * usualSec, usualSec + SLOW_MARGIN_SEC);
  const slow = intervals.filter(isSlow);
  const phases = intervals.filter((each, i) => isSlow(each) && (i === 0 || !isSlow(intervals[i - 1]!))).length;
  if (slow.length < MIN_SLOW_INTERVALS || slow.length > intervals.length / 2) return undefined;
  const normal = intervals.filter((each) => !isSlow(each));
  const slowSec = sum(slow.map(({ seconds }) => seconds));
  const normalSec = sum(normal.map(({ seconds }) => seconds));
  const { fsync, ...cpu } = measuredDisk(fsyncsIn(normal), 'virtual-disk');
  const disk = {
    fsync,
    'slow-phases': {
      fsync: measuredDisk(fsyncsIn(slow), 'virtual-disk').fsync,
      between: { exponential: { mean: secondsText(normalSec / phases) } },
      lasting: { exponential: { mean: secondsText(slowSec / phases) } },
    },
    ...cpu,
  };
  const times = phases === 1 ? 'once' : `${phases} times`;
  const note = `${FSYNC}: ${millisecondsText(overallMeanSec(normal))} on average;\nslow ${times} in ${secondsText(slowSec + normalSec)}, for ${secondsText(slowSec)} altogether: ${millisecondsText(overallMeanSec(slow))}`;
  return derived(disk, note);
}

export function hasSlowPhases(member: MeasuredMember, parsedInputs: readonly ParsedInput[]): boolean {
  return diskWithPhases(member, inputsOfKind(parsedInputs, 'disk-history')) !== undefined;
}

const fsyncCount = (gained: Samples): number => gained.value(`${FSYNC}_count`) ?? 0;

const meanSec = ({ gained }: DiskInterval): number => (gained.value(`${FSYNC}_sum`) ?? 0) / fsyncCount(gained);

function overallMeanSec(intervals: readonly DiskInterval[]): number {
  return (
    sum(intervals.map((each) => meanSec(each) * fsyncCount(each.gained))) /
    sum(intervals.map(({ gained }) => fsyncCount(gained)))
  );
}

function fsyncsIn(intervals: readonly DiskInterval[]): readonly HistogramBucket[] {
  return fsyncsOf(Samples.sum(intervals.map(({ gained }) => gained)));
}

const secondsText = (seconds: number): string => `${Math.max(Math.round(seconds), 1)}s`;
const millisecondsText = (seconds: number): string => `${Number((seconds * 1000).toPrecision(2))} ms`;

/** The fsyncs in a scrape that belongs to no member count like a disk test that names none. */
function testIn(input: ParsedInput, members: readonly MeasuredMember[]): readonly DiskTest[] {
  if (input.kind !== 'member-scrape' || ownIdOf(input) !== undefined || memberWith(input, members)) return [];
  const { source, samples } = input;
  const count = timedFsyncs(samples);
  if (count < MIN_FSYNCS) return [];
  const fsyncs = fsyncsOf(samples);
  const meanUs = ((samples.value(`${FSYNC}_sum`) ?? 0) * 1e6) / count || meanOf({ kind: 'histogram', buckets: fsyncs });
  return [{ kind: 'disk-test', source, names: [], fsyncs, meanUs, isScraped: true }];
}

/** Finds the member that each disk test is about, by the name of its host, job, file or folder. */
export function withTestedMembers(
  parsedInputs: readonly ParsedInput[],
  members: readonly MeasuredMember[],
): readonly ParsedInput[] {
  const tests = inputsOfKind(parsedInputs, 'disk-test');
  const called = (names: readonly string[]) => names.flatMap((name) => memberCalled(name, members) ?? [])[0];
  return parsedInputs
    .flatMap((input) => [...testIn(input, members), input])
    .map((input) => {
      if (input.kind !== 'disk-test') return input;
      const { names, source } = input;
      // People run the same command, with the same job name, on every machine.
      const isShared = (name: string): boolean =>
        tests.some((other) => other.source !== source && other.names.includes(name));
      const member =
        called(names.filter((name) => !isShared(name))) ??
        membersInFileName(source, members)[0] ??
        membersInFileName(dirname(source), members)[0] ??
        called(names);
      return { ...input, member: member?.name };
    });
}

/** The slowest of a member's own disk tests, or else the slowest of the tests that name no member. */
export function diskTestOf({ name }: MeasuredMember, parsedInputs: readonly ParsedInput[]): DiskTest | undefined {
  const tests = inputsOfKind(parsedInputs, 'disk-test');
  const own = tests.filter(({ member }) => member === name);
  return greatest(own.length > 0 ? own : tests.filter(({ member }) => member === undefined), ({ meanUs }) => meanUs);
}

/**
 * The disk of a member as a test saw it.
 *
 * Model: a member's WAL and database share one disk, so `--wal-dir` cannot be simulated. If a real member has a faster disk for its
 * WAL, its writes are faster than simulated.
 */
export function testedDisk(member: MeasuredMember, parsedInputs: readonly ParsedInput[]): Annotated | undefined {
  const test = diskTestOf(member, parsedInputs);
  if (test === undefined) return undefined;
  const mean = `${durationText(test.meanUs)} on average`;
  return derived(measuredDisk(test.fsyncs, 'virtual-disk'), `${test.source}: fdatasync took ${mean}`);
}
