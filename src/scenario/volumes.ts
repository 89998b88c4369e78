/*
 * The fsync latency and limits of block storage at AWS, Google Cloud and Azure. docs/internals/parameters.md lists the sources.
 *
 * A limit is a token bucket: a volume runs at its burst rate while it has *credits*, and then at its baseline rate.
 */

import type { DiskConfig, OperationLimit } from '../model/etcd/config.ts';

const GIB = 2 ** 30;
const MIB = 2 ** 20;

interface Provisioned {
  readonly gib: number;
  readonly iops: number;
  /** Share of the burst credits that the volume has at the start. */
  readonly credits: number;
}

interface VolumeType {
  /** The fsync latency, as a lognormal distribution. */
  readonly fsync: { readonly medianUs: number; readonly sigma: number };
  /** The size if the scenario gives none; 100 if omitted. */
  readonly defaultGib?: number;
  /** The range that can be provisioned. If omitted, the IOPS follow from the size. */
  readonly iops?: readonly [min: number, max: number];
  limits(volume: Provisioned): Pick<DiskConfig, 'operations' | 'throughput' | 'writeBytesPerSec'>;
}

// "Single-digit milliseconds" is all that AWS promises. In the published benchmarks of etcd, an fsync on a network disk takes about
// 1 ms (scenarios/reproduce/published.yaml).
const NETWORK_DISK = { medianUs: 1000, sigma: 0.4 };
// An estimate for volumes that are sold as "sub-millisecond".
const SUB_MILLISECOND = { medianUs: 500, sigma: 0.3 };

function withoutBurst(perSec: number): OperationLimit {
  return { baselinePerSec: perSec, burstPerSec: perSec, credits: 1, mostCredits: 1 };
}

function halfHourBurst(
  perSec: { readonly baseline: number; readonly burst: number },
  creditRatio: number,
): OperationLimit {
  const burstPerSec = Math.max(perSec.baseline, perSec.burst);
  const mostCredits = Math.max(1, (burstPerSec - perSec.baseline) * 1800);
  return { baselinePerSec: perSec.baseline, burstPerSec, credits: creditRatio * mostCredits, mostCredits };
}

/** Azure bills the next larger tier. Source: Azure's documentation, Premium SSD sizes: P4 to P80. */
const PREMIUM_TIERS = [
  [32, 120, 25],
  [64, 240, 50],
  [128, 500, 100],
  [256, 1100, 125],
  [512, 2300, 150],
  [1024, 5000, 200],
  [4096, 7500, 250],
  [8192, 16_000, 500],
  [16_384, 18_000, 750],
  [Number.POSITIVE_INFINITY, 20_000, 900],
] as const satisfies readonly (readonly [gib: number, iops: number, megabytesPerSec: number])[];

const TYPES = {
  // Source of both: Amazon EBS User Guide, General Purpose SSD volumes.
  gp2: {
    fsync: NETWORK_DISK,
    /** 3 IOPS per GiB, from 100 to 16,000. Smaller volumes have bursts of 3000, half an hour at first. */
    limits({ gib, credits }) {
      const baselinePerSec = Math.min(Math.max(3 * gib, 100), 16_000);
      const mostCredits = 5.4e6;
      const burstPerSec = Math.max(baselinePerSec, 3000);
      return {
        operations: { baselinePerSec, burstPerSec, credits: credits * mostCredits, mostCredits },
        writeBytesPerSec: (gib > 170 ? 250 : 128) * MIB,
      };
    },
  },
  gp3: {
    fsync: NETWORK_DISK,
    iops: [3000, 80_000],
    limits: ({ iops }) => ({ operations: withoutBurst(iops), writeBytesPerSec: 125 * MIB }),
  },
  // Source: Amazon EBS User Guide, Provisioned IOPS SSD volumes (Block Express). An operation carries up to 256 KiB.
  io2: {
    fsync: SUB_MILLISECOND,
    iops: [100, 256_000],
    limits: ({ iops }) => ({ operations: withoutBurst(iops), writeBytesPerSec: Math.min(iops / 4, 4000) * MIB }),
  },
  // Source of both: GoogleCloudPlatform/gcpdiag, limits_per_gb.json. Their fsync latency is an estimate: that of other network disks.
  // Model: only a cloud volume's own limits are simulated. The virtual machine's I/O limits may be lower, especially if it has few
  // cores.
  'pd-balanced': {
    fsync: NETWORK_DISK,
    limits: ({ gib }) => ({ operations: withoutBurst(3000 + 6 * gib), writeBytesPerSec: (140 + 0.28 * gib) * MIB }),
  },
  'pd-ssd': {
    fsync: NETWORK_DISK,
    limits: ({ gib }) => ({ operations: withoutBurst(6000 + 30 * gib), writeBytesPerSec: (240 + 0.48 * gib) * MIB }),
  },
  'premium-ssd': {
    // A mean of 3 ms and a p99 of 8 ms. Source: fio in many regions, Red Hat solution 5956421, Azure Disk performance by region.
    fsync: { medianUs: 2700, sigma: 0.47 },
    defaultGib: 1024,
    /** Up to P20, it has bursts of 3500 IOPS and of 170 MB/s, each for half an hour. */
    limits({ gib, credits }) {
      const [, iops, megabytesPerSec] = PREMIUM_TIERS.find(([max]) => gib <= max)!;
      const throughput = halfHourBurst({ baseline: megabytesPerSec * 1e6, burst: 170e6 }, credits);
      return {
        operations: halfHourBurst({ baseline: iops, burst: 3500 }, credits),
        writeBytesPerSec: throughput.burstPerSec,
        ...(throughput.burstPerSec > throughput.baselinePerSec && { throughput }),
      };
    },
  },
  // Source: Azure's documentation, Azure managed disk types.
  'premium-ssd-v2': {
    fsync: SUB_MILLISECOND,
    iops: [3000, 80_000],
    limits: ({ iops }) => ({ operations: withoutBurst(iops), writeBytesPerSec: 125e6 }),
  },
} satisfies Readonly<Record<string, VolumeType>>;

type TypeName = keyof typeof TYPES;

export const VOLUME_TYPES = Object.keys(TYPES) as readonly TypeName[];

interface VolumeSettings {
  readonly sizeBytes?: number | undefined;
  readonly iops?: number | undefined;
  readonly credits?: number;
}

export function volumeDisk(name: TypeName, { sizeBytes, iops = 3000, credits = 1 }: VolumeSettings = {}): DiskConfig {
  const { fsync, defaultGib = 100, limits }: VolumeType = TYPES[name];
  const gib = sizeBytes === undefined ? defaultGib : sizeBytes / GIB;
  return { fsync: { kind: 'lognormal', ...fsync }, syncUs: 20, kernelUs: 0, ...limits({ gib, iops, credits }) };
}

/** @returns what is expected instead; undefined if a volume of this type can have this many IOPS */
export function iopsProblem(name: TypeName, iops: number): string | undefined {
  const { iops: range }: VolumeType = TYPES[name];
  if (range === undefined) return `no iops with ${name}, but a size`;
  return iops >= range[0] && iops <= range[1] ? undefined : `${range[0]} to ${range[1]} IOPS with ${name}`;
}
