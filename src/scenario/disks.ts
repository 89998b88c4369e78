/*
 * The disk presets, and the keys with which a scenario describes a disk: `disk: ssd`, or `disk: { volume: { type: gp3 } }`.
 *
 * `declareKey(type)` returns a function `(help, details)` that declares a key of that type; `size`, `ratio` and the like are
 * such functions. `derived(type, convert)` converts a value after parsing. `optional` says in words what applies if a key is
 * omitted.
 */

import { type DurationDistribution, type HistogramBucket, meanUs } from '../engine/index.ts';
import type { DiskConfig } from '../model/etcd/config.ts';
import { cpuTime, declareKey, derived, map, ratio, size, wholeNumber } from './declare.ts';
import { distribution } from './distribution.ts';
import { iopsProblem, VOLUME_TYPES, volumeDisk } from './volumes.ts';

/** Declares a key whose value describes a cloud volume, and is converted to a disk with that volume's limits. */
const volumeKey = declareKey(
  derived(
    map('a volume', {
      type: declareKey({ type: 'one-of', words: VOLUME_TYPES })('a volume type of AWS, Google Cloud or Azure'),
      size: size('size of the volume, on which the limits of most types depend', {
        optional: '100GiB; 1TiB (P30) for premium-ssd',
      }),
      iops: wholeNumber('provisioned IOPS; gp3, io2 and premium-ssd-v2 only', {
        min: 100,
        max: 256_000,
        optional: '3000',
      }),
      credits: ratio('burst credit balance at the start; gp2 and premium-ssd only', { default: '100%' }),
    }),
    ({ type, ...settings }, complain): DiskConfig => {
      const expected = settings.iops === undefined ? undefined : iopsProblem(type, settings.iops);
      if (expected !== undefined) complain(['iops'], expected);
      return volumeDisk(type, settings);
    },
  ),
);

const lognormal = (medianUs: number, sigma: number): DurationDistribution => ({ kind: 'lognormal', medianUs, sigma });

/**
 * The presets. `syncUs` and `kernelUs` are the CPU times of one fdatasync in the calling process and in kernel threads. A
 * `writeBytesPerSec` of 0 means unlimited.
 */
export const DISK_PROFILES = {
  // A file system in memory, where fdatasync is only a system call.
  memory: { fsync: { kind: 'constant', valueUs: 0 }, syncUs: 5, kernelUs: 0, writeBytesPerSec: 0 },
  // One flush of the measured testbed's virtual disk. With its CPU time and the wait for other members' flushes an fsync takes
  // 1.7-3.3 ms on average from run to run with one client (throughput.csv), with rare stalls of tens of ms (its README).
  'virtual-disk': {
    fsync: {
      kind: 'mixture',
      parts: [
        { weight: 0.96, of: lognormal(1500, 0.6) },
        { weight: 0.04, of: lognormal(8_000, 0.7) },
      ],
    },
    syncUs: 200,
    kernelUs: 300,
    writeBytesPerSec: 200e6,
  },
  // A data-centre SSD with a protected cache.
  ssd: { fsync: lognormal(150, 0.4), syncUs: 20, kernelUs: 0, writeBytesPerSec: 500e6 },
  // etcd's disk guide: a 7200 rpm disk needs about 10 ms for an fsync.
  slow: { fsync: lognormal(10_000, 0.6), syncUs: 20, kernelUs: 0, writeBytesPerSec: 100e6 },
  gp2: volumeDisk('gp2'),
  gp3: volumeDisk('gp3'),
  io2: volumeDisk('io2'),
  // A local NVMe drive with power-loss protection. An estimate: such drives sync in 12 to 58 us, without a file system's journal.
  // Source: the summary of "SSDs, power loss protection and fsync latency" on engineered.at. Consumer drives take 1 ms or more.
  nvme: { fsync: lognormal(50, 0.4), syncUs: 20, kernelUs: 0, writeBytesPerSec: 1000e6 },
  'pd-balanced': volumeDisk('pd-balanced'),
  'pd-ssd': volumeDisk('pd-ssd'),
  'premium-ssd': volumeDisk('premium-ssd'),
  'premium-ssd-v2': volumeDisk('premium-ssd-v2'),
} satisfies Readonly<Record<string, DiskConfig>>;

type DiskKind = keyof typeof DISK_PROFILES;

/** The presets whose fsync latency was estimated from a data sheet or a related measurement. */
export const ESTIMATED_DISKS: readonly string[] = [
  'io2',
  'nvme',
  'pd-balanced',
  'pd-ssd',
  'premium-ssd-v2',
] satisfies DiskKind[];

const SLOW_PHASES = map(
  'phases in which the disk is slow, for seconds to minutes',
  {
    fsync: distribution('fdatasync latency during a slow phase'),
    between: distribution('time before the first slow phase, and between slow phases'),
    lasting: distribution('how long a slow phase lasts'),
  },
  { optional: 'none' },
);

const NEIGHBOURS = map(
  'noisy neighbours that write to the same disk at random times',
  {
    writes: declareKey({ type: 'rate' })('how often they write'),
    lasting: distribution('how long the disk is busy with one of their writes'),
  },
  { optional: 'none' },
);

const CUSTOM_DISK = map('a disk', {
  fsync: distribution('fdatasync latency', { optional: "the volume's; required without a volume" }),
  volume: volumeKey('a cloud volume with its limits', { optional: 'none' }),
  'slow-phases': SLOW_PHASES,
  neighbours: NEIGHBOURS,
  'sync-cpu': cpuTime('CPU time of one fdatasync in the process that calls it', { default: '20us' }),
  'kernel-cpu': cpuTime("CPU time of one fdatasync in the kernel's own threads", { default: '0us' }),
  'write-rate': declareKey({ type: 'byte-rate' })(
    'sequential write rate; writing takes this time on top of the fsync',
    { optional: "the volume's, or unlimited" },
  ),
});

/** Declares a key whose value is the name of a preset, or a map that describes a disk. */
export const diskKey = declareKey({
  type: 'any-of',
  of: [
    derived(
      { type: 'one-of', words: Object.keys(DISK_PROFILES) as DiskKind[] },
      (profile): DiskConfig => DISK_PROFILES[profile],
    ),
    derived(CUSTOM_DISK, (written, complain): DiskConfig => {
      const { fsync, volume, slowPhases, neighbours, syncCpuUs, kernelCpuUs, writeRateBytesPerSec } = written;
      if (fsync === undefined && volume === undefined) complain([], 'an fsync latency, or a volume');
      if (neighbours !== undefined && (neighbours.writesPerSec * meanUs(neighbours.lasting)) / 1e6 >= 1) {
        complain(['neighbours'], 'writes that leave the disk some time for etcd');
      }
      return {
        fsync: fsync ?? volume?.fsync ?? DISK_PROFILES.ssd.fsync,
        syncUs: syncCpuUs,
        kernelUs: kernelCpuUs,
        writeBytesPerSec: writeRateBytesPerSec ?? volume?.writeBytesPerSec ?? 0,
        operations: volume?.operations,
        throughput: writeRateBytesPerSec === undefined ? volume?.throughput : undefined,
        slowPhases,
        neighbours,
      };
    }),
  ],
});

/**
 * The disk of a member whose fsyncs were measured, written as in a scenario.
 *
 * A member measures the whole system call. That includes its CPU time, which the simulated member adds again, so it is
 * taken off here. Waits for other users of the disk are included too: a disk from a histogram needs no neighbours.
 *
 * @param fsyncs `etcd_disk_wal_fsync_duration_seconds`, or its increase over some time
 */
export function measuredDisk(fsyncs: readonly HistogramBucket[], kind: DiskKind) {
  const { syncUs, kernelUs } = DISK_PROFILES[kind];
  const buckets = fsyncs
    .map(({ upToUs, cumulativeCount: count }) => ({ leUs: upToUs - syncUs, count }))
    .filter(({ leUs }) => leUs > 0);
  return {
    fsync: {
      histogram: buckets.map(({ leUs, count }) => ({ le: Number.isFinite(leUs) ? `${leUs}us` : '+Inf', count })),
    },
    'sync-cpu': `${syncUs}us`,
    'kernel-cpu': `${kernelUs}us`,
  };
}
