/*
 * Finds the resource limits of the container or systemd unit in which etcd runs. facts/limits.ts decides which of them reach the
 * twin.
 *
 * Each platform has a table of its keys. A key without a reader is a limit that the model lacks, and is only named to the user.
 */

import { isObject } from '../../../engine/shape.ts';

export type Resource = 'cpu' | 'memory';

export interface Limit {
  /** The key and the value as the source has them. */
  readonly key: string;
  readonly value: string;
  /** Undefined for a kind of limit that is not simulated. */
  readonly resource: Resource | undefined;
  /** In cores or bytes. NaN if the value cannot be read, and infinite if it lifts the limit. */
  readonly amount: number;
  /** Set if it limits the cgroup of a systemd unit. */
  readonly isOfUnit?: true;
}

type Fields = Readonly<Record<string, unknown>>;
type Reader = readonly [Resource, (value: string, all: Fields) => number];

/** A number with one of these suffixes, times the suffix's factor. */
function scaled(value: string, factors: Readonly<Record<string, number>>): number {
  const [, number, suffix = ''] = /^([\d.]+(?:[eE]\d+)?) ?([a-zA-Z%]*)$/.exec(value) ?? [];
  return Number(number) * (factors[suffix] ?? Number.NaN);
}

const BINARY = { '': 1, K: 2 ** 10, M: 2 ** 20, G: 2 ** 30, T: 2 ** 40 };
/** Source: Kubernetes, apimachinery/pkg/api/resource/quantity.go. */
const QUANTITY = {
  '': 1,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};
const quantity = (value: string): number => scaled(value, QUANTITY);

/** Docker and systemd count in powers of 1024, whether they write `512m`, `512M` or `512MB`. */
const BYTES: Reader = ['memory', (value) => scaled(value.toUpperCase().replace(/I?B$/, ''), BINARY)];
const CORES: Reader = ['cpu', Number];
/** A list of cores, such as `0-3,8`. */
const CORE_SET: Reader = [
  'cpu',
  (value) =>
    value.split(/[, ]+/).reduce((count, range) => {
      const [first, last = first] = range.split('-').map(Number);
      return count + last! - first! + 1;
    }, 0),
];
/** CPU time in µs per period, which is 100 ms by default. */
const quota = (period: string): Reader => ['cpu', (value, all) => Number(value) / (Number(all[period]) || 100_000)];

const PLATFORMS = {
  kubernetes: { read: { cpu: ['cpu', quantity], memory: ['memory', quantity] }, named: /./ },
  swarm: { read: { cpus: CORES, memory: BYTES }, named: /./ },
  compose: {
    read: { cpus: CORES, cpu_count: CORES, cpu_quota: quota('cpu_period'), cpuset: CORE_SET, mem_limit: BYTES },
    named: /^(?:cpu_percent|blkio_config)$/,
  },
  inspect: {
    read: {
      NanoCpus: ['cpu', (value) => Number(value) / 1e9],
      CpuQuota: quota('CpuPeriod'),
      CpusetCpus: CORE_SET,
      Memory: BYTES,
    },
    named: /^BlkioDevice/,
  },
  run: {
    read: {
      cpus: CORES,
      'cpu-quota': quota('cpu-period'),
      'cpuset-cpus': CORE_SET,
      memory: BYTES,
      m: BYTES,
      'limit-cpu': CORES,
      'limit-memory': BYTES,
    },
    named: /^device-(?:read|write)-/,
  },
  systemd: {
    read: {
      CPUQuota: ['cpu', (value) => scaled(value, { '%': 0.01 })],
      AllowedCPUs: CORE_SET,
      CPUAffinity: CORE_SET,
      MemoryMax: BYTES,
      MemoryLimit: BYTES,
    },
    named: /^(?:MemoryHigh|IO\w+Max|BlockIO\w+Bandwidth)$/,
  },
  // RKE2 has all limits of the control plane in one text.
  rancher: { read: {}, named: /^control-plane-resource-limits$/ },
} satisfies Record<string, { read: Readonly<Record<string, Reader>>; named: RegExp }>;

/** @param fields a mapping in which that platform has its limits, among other keys */
export function limitsIn(platform: keyof typeof PLATFORMS, fields: unknown): readonly Limit[] {
  if (!isObject(fields)) return [];
  const { read, named } = PLATFORMS[platform];
  const readers = new Map<string, Reader>(Object.entries(read));
  return Object.entries(fields).flatMap(([key, given]): Limit | [] => {
    const value = typeof given === 'string' ? given.trim() : '';
    const [resource, amountOf] = readers.get(key) ?? [];
    // `docker inspect` lists every key, and a systemd drop-in lifts a limit with an empty value.
    const isUnset = /^(?:|-1|infinity|null)$/.test(value) || (value === '0' && readers.get(key) !== CORE_SET);
    if (amountOf !== undefined)
      return { key, value, resource, amount: isUnset ? Number.POSITIVE_INFINITY : amountOf(value, fields) };
    const hasEntries = typeof given === 'object' && Object.keys(given ?? {}).length > 0;
    return named.test(key) && (!isUnset || hasEntries) ? { key, value, resource, amount: Number.NaN } : [];
  });
}

/** The limits of a Kubernetes container or pod, or of a Compose service. */
export function containerLimits(content: Fields): readonly Limit[] {
  const limitsOf = (owner: unknown): unknown =>
    isObject(owner) && isObject(owner['resources']) ? owner['resources']['limits'] : undefined;
  return [
    ...limitsIn('kubernetes', limitsOf(content)),
    ...limitsIn('swarm', limitsOf(content['deploy'])),
    ...limitsIn('compose', content),
  ];
}
