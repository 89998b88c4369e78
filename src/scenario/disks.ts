import { type DurationDistribution, type HistogramBucket, meanUs } from '../engine/index.js';
import type { DiskConfig, OperationLimit } from '../model/etcd/config.js';
import { cpuTime, derived, keyOf, map, ratio, size, wholeNumber } from './declare.js';
import { distribution } from './distribution.js';

const GIB = 2 ** 30;
const MIB_PER_SEC = 2 ** 20;

interface VolumeSettings {
  readonly sizeBytes: number;
  readonly iops: number | undefined;
  readonly credits: number;
}

const USUAL: VolumeSettings = { sizeBytes: 100 * GIB, iops: undefined, credits: 1 };

// Source of both: Amazon EBS User Guide, General Purpose SSD volumes.
const LIMITS = {
  /** 3 operations per second for each GiB, from 100 to 16,000. Smaller volumes have bursts of 3000, half an hour at first. */
  gp2({ sizeBytes, credits }: VolumeSettings): OperationLimit {
    const baselinePerSec = Math.min(Math.max((3 * sizeBytes) / GIB, 100), 16_000);
    const mostCredits = 5.4e6;
    return { baselinePerSec, burstPerSec: Math.max(baselinePerSec, 3000), credits: credits * mostCredits, mostCredits };
  },
  /** 3000 operations per second at any size, more for money, and no bursts. */
  gp3({ iops = 3000 }: VolumeSettings): OperationLimit {
    return { baselinePerSec: iops, burstPerSec: iops, credits: 1, mostCredits: 1 };
  },
} as const;

/** A volume of Amazon EBS. */
function volumeDisk(type: keyof typeof LIMITS, settings = USUAL): DiskConfig {
  const isLargeGp2 = type === 'gp2' && settings.sizeBytes > 170 * GIB;
  return {
    // "Single-digit milliseconds" is all that is promised. In the published benchmarks of etcd, an fsync on a network disk
    // takes about 1 ms (scenarios/reproduce/published.yaml).
    fsync: { kind: 'lognormal', medianUs: 1000, sigma: 0.4 },
    syncUs: 20,
    kernelUs: 0,
    writeBytesPerSec: (type === 'gp3' ? 125 : isLargeGp2 ? 250 : 128) * MIB_PER_SEC,
    operations: LIMITS[type](settings),
  };
}

const VOLUME = keyOf(
  derived(
    map('a volume', {
      type: keyOf({ type: 'one-of', words: ['gp2', 'gp3'] })('an Amazon EBS volume type'),
      size: size("size of the volume, on which gp2's speed depends", { default: '100GiB' }),
      iops: wholeNumber('provisioned IOPS; gp3 only', {
        min: 3000,
        max: 80_000,
        optional: "3000; gp2's follow from its size",
      }),
      credits: ratio('burst credit balance at the start; gp2 only', { default: '100%' }),
    }),
    ({ type, ...settings }, complain): DiskConfig => {
      if (type === 'gp2' && settings.iops !== undefined) complain(['iops'], 'no iops with gp2, but a size');
      return volumeDisk(type, settings);
    },
  ),
);

const lognormal = (medianUs: number, sigma: number): DurationDistribution => ({ kind: 'lognormal', medianUs, sigma });

export const DISK_PROFILES = {
  // A file system in memory, where fdatasync is only a system call.
  memory: { fsync: { kind: 'constant', valueUs: 0 }, syncUs: 5, kernelUs: 0, writeBytesPerSec: 0 },
  // One flush of the ground truth's virtual disk. With its CPU time and the wait for other members' flushes an fsync takes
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
} satisfies Readonly<Record<string, DiskConfig>>;

const SLOW_PHASES = map(
  'phases in which the disk is slow, for seconds to minutes',
  {
    fsync: distribution('fdatasync latency during a slow phase'),
    between: distribution('time before the first slow phase, and between two'),
    lasting: distribution('how long a slow phase lasts'),
  },
  { optional: 'none' },
);

const NEIGHBOURS = map(
  'noisy neighbours that write to the same disk at random times',
  {
    writes: keyOf({ type: 'rate' })('how often they write'),
    lasting: distribution('how long the disk is busy with one of their writes'),
  },
  { optional: 'none' },
);

const OWN_DISK = map('a disk', {
  fsync: distribution('fdatasync latency', { optional: "the volume's; required without a volume" }),
  volume: VOLUME('a cloud volume with its limits', { optional: 'none' }),
  'slow-phases': SLOW_PHASES,
  neighbours: NEIGHBOURS,
  'sync-cpu': cpuTime('CPU time of one fdatasync in the process that calls it', { default: '20us' }),
  'kernel-cpu': cpuTime("CPU time of one fdatasync in the kernel's own threads", { default: '0us' }),
  'write-rate': keyOf({ type: 'byte-rate' })('sequential write rate; writing takes this time on top of the fsync', {
    optional: "the volume's, or unlimited",
  }),
});

/** A disk by the name of its kind, or with settings of its own. */
export const DISK = keyOf({
  type: 'any-of',
  of: [
    derived(
      { type: 'one-of', words: ['memory', 'virtual-disk', 'ssd', 'slow', 'gp2', 'gp3'] },
      (profile): DiskConfig => DISK_PROFILES[profile],
    ),
    derived(OWN_DISK, (written, complain): DiskConfig => {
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
        slowPhases,
        neighbours,
      };
    }),
  ],
});

/** Kinds of disks that say how much CPU time an fsync takes. */
type DiskKind = keyof typeof DISK_PROFILES;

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
