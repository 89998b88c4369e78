/*
 * The etcd flags that `import` knows. For those that are simulated, it converts values from etcd's notation to that of a
 * scenario file: `--election-timeout=500` is *written* as `500ms`. For other flags that matter, it says what the simulation
 * lacks.
 */

import { readDuration } from '../../../engine/options/units.ts';
import { exactDuration } from '../../../words/duration.ts';

/** How a scenario writes the value of a flag; undefined for etcd's own default. */
type Written = string | number | boolean | undefined;

/** Flags that decide how long outages last. Source: etcd, server/embed/config.go: DefaultTickMs, DefaultElectionMs. */
export const TIMEOUTS: Readonly<Record<string, string>> = { 'heartbeat-interval': '100ms', 'election-timeout': '1s' };

interface SimulatedFlag {
  /** Converts etcd's notation to a scenario's. @returns undefined if the value is invalid; `expected` then describes a valid one */
  write(value: string): { readonly value: Written } | undefined;
  readonly expected: string;
  /** etcd's default, which needs no line in a scenario. */
  readonly usual?: Written;
}

const MS = 'a number of milliseconds, such as 500';
const BOOLEAN = 'true or false';
const COUNT = 'a whole number';
const DURATION = 'a duration, such as 100ms';
const SIZE = 'a number of bytes, such as 8589934592';

/** The flags that are simulated. A scenario uses the same names. */
const SIMULATED: Readonly<Record<string, SimulatedFlag>> = {
  'heartbeat-interval': { write: milliseconds, expected: MS },
  'election-timeout': { write: milliseconds, expected: MS },
  'snapshot-count': { write: count, expected: COUNT },
  'quota-backend-bytes': { write: bytes, expected: SIZE },
  'auto-compaction-mode': {
    write: (value) => (/^(?:periodic|revision)$/.test(value) ? { value } : undefined),
    expected: 'periodic or revision',
  },
  'auto-compaction-retention': { write: retention, expected: 'a duration, or a number of hours or revisions' },
  'pre-vote': { write: boolean, expected: BOOLEAN },
  'strict-reconfig-check': { write: boolean, expected: BOOLEAN, usual: true },
  'snapshot-catchup-entries': { write: count, expected: COUNT, usual: 5000 },
  'max-request-bytes': { write: bytes, expected: SIZE, usual: '1536KiB' },
  'backend-batch-interval': { write: duration, expected: DURATION, usual: '100ms' },
  'backend-batch-limit': { write: count, expected: COUNT, usual: 10_000 },
  'watch-progress-notify-interval': { write: duration, expected: DURATION, usual: '10m' },
};

export const isSimulated = (flag: string): boolean => Object.hasOwn(SIMULATED, flag);

const OFF = /^(?:false|f|0)$/i;
const COMPACTION = 'real compactions run at another pace';
const PEER_TIMEOUT = 'real members notice a dead peer connection at another time';

/** Flags that change latency or availability, but are not imported. `usual` matches etcd's default. Source: etcd 3.6, `etcd --help`. */
const NOT_SIMULATED: Readonly<Record<string, readonly [usual: RegExp, effect: string]>> = {
  'unsafe-no-fsync': [
    OFF,
    'real writes do not wait for the disk, and a power loss can lose them; for the latency, set disk: memory',
  ],
  'wal-dir': [/^$/, "the WAL and the database share one simulated disk; give it the WAL disk's fsync time"],
  'initial-election-tick-advance': [/^(?:true|t|1)$/i, 'a real member waits longer for its first election'],
  'max-concurrent-streams': [/^(?:0|4294967295)$/, 'real clients queue their calls beyond this limit'],
  'compaction-batch-limit': [/^(?:0|1000)$/, COMPACTION],
  'compaction-sleep-interval': [/^(?:0s?|10ms)$/, COMPACTION],
  'raft-read-timeout': [/^5s$/, PEER_TIMEOUT],
  'raft-write-timeout': [/^5s$/, PEER_TIMEOUT],
  'corrupt-check-time': [/^0s?$/, 'real members hash their whole database at this interval'],
  'bootstrap-defrag-threshold-megabytes': [/^0$/, 'a real member may defragment before it starts'],
  'enable-lease-checkpoint': [OFF, 'real leases keep their remaining TTL when the leader changes'],
  'feature-gates': [
    /^(?!.*(?:LeaseCheckpoint|StopGRPCServiceOnDefrag)=true)/i,
    'LeaseCheckpoint and StopGRPCServiceOnDefrag stay off',
  ],
  'stop-grpc-service-on-defrag': [OFF, 'real clients with health checks avoid a member while it defragments'],
};

/** What the scenario lacks of a flag's effect; undefined if the flag is simulated, is harmless, or has its default. */
export function missingEffect(flag: string, value: string): string | undefined {
  if (!Object.hasOwn(NOT_SIMULATED, flag) || value.trim() === '') return undefined;
  const [usual, effect] = NOT_SIMULATED[flag]!;
  return usual.test(value.trim()) ? undefined : effect;
}

const ETCD_ONLY_FLAG =
  /^(?:initial-cluster|initial-advertise-peer-urls|listen-(?:client|peer)-urls|advertise-client-urls)$/;

/** Whether the flag's name is specific to etcd. */
export const isOfEtcd = (name: string): boolean => ETCD_ONLY_FLAG.test(name) || isSimulated(stableFlagName(name));

export const SIMULATED_FLAGS: readonly string[] = Object.keys(SIMULATED);

/** A flag's stable name, without `experimental-`. */
export const stableFlagName = (name: string): string => name.replace(/^experimental-/, '');

/** A simulated flag's value in a scenario's notation, or what was `expected` if the value is invalid. */
export function writtenValue(flag: string, value: string): { readonly value: Written } | { readonly expected: string } {
  const { write, expected, usual } = SIMULATED[flag]!;
  const written = write(value.trim());
  if (written === undefined) return { expected };
  return written.value === usual ? { value: undefined } : written;
}

/**
 * Normalises a value for comparison: `1000` and `1s` are equal. Undefined if its meaning depends on the release or other flags.
 */
export function comparableValue(flag: string, value: string | undefined): string | undefined {
  if (flag.startsWith('auto-compaction')) return undefined;
  const written = value === undefined ? TIMEOUTS[flag] : SIMULATED[flag]!.write(value.trim())?.value;
  const length = typeof written === 'string' ? readDuration(written) : undefined;
  return length?.ok ? exactDuration(length.value) : written?.toString();
}

function boolean(value: string): { readonly value: Written } | undefined {
  return /^(?:true|false|1|0|t|f)$/i.test(value) ? { value: /^[1t]/i.test(value) } : undefined;
}

/** A flag has a bare number of milliseconds; a log has a duration such as `100ms` or `1m0s`. */
function milliseconds(value: string): { readonly value: Written } | undefined {
  return /^[1-9]\d*$/.test(value) ? { value: `${value}ms` } : duration(value);
}

/** A bare number is in nanoseconds, as a configuration file may have it. */
function duration(value: string): { readonly value: Written } | undefined {
  if (/^0?$/.test(value)) return { value: undefined };
  const plain = /^\d+$/.test(value) ? `${Number(value) / 1000}us` : value.replace(/(?<=[hm])0[ms](?:0s)?$/, '');
  const read = readDuration(plain);
  return read.ok && read.value > 0 ? { value: plain } : undefined;
}

function count(value: string): { readonly value: Written } | undefined {
  if (value === '0') return { value: undefined };
  const number = Number(value.replaceAll(/[,_](?=\d{3}\b)/g, ''));
  return Number.isSafeInteger(number) && number > 0 ? { value: number } : undefined;
}

/** A bare number counts hours, or revisions in that mode; `raftOf` in facts/flags.ts adds the unit. */
function retention(value: string): { readonly value: Written } | undefined {
  if (/^0s?$/.test(value)) return { value: 0 };
  return /^\d+$/.test(value) ? { value: Number(value) } : duration(value);
}

/** etcd takes bytes alone. People also write `8GiB`, `8 GB` or, as Kubernetes does, `8Gi`. */
function bytes(value: string): { readonly value: Written } | undefined {
  const plain = value.replace(/[\s,_]/g, '');
  // Below 0, there is no quota.
  if (/^-\d+$/.test(plain)) return { value: '1024GiB' };
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([kmgt]i?)?b?$/i.exec(plain) ?? [];
  if (number === undefined) return undefined;
  const power = 'kmgt'.indexOf(unit.charAt(0).toLowerCase()) + 1;
  const size = unit === '' ? Number(number) : Number(number) * (unit.length > 1 ? 1024 : 1000) ** power;
  return { value: size === 0 ? undefined : sizeSetting(Math.round(size)) };
}

const UNITS = { GiB: 2 ** 30, MiB: 2 ** 20, GB: 1e9, MB: 1e6, KiB: 1024, B: 1 };

/** `2GiB` rather than `2147483648B`. */
export function sizeSetting(size: number): string {
  if (size > 1e9 && size % 1e8 === 0) return `${size / 1e9}GB`;
  const [unit, each] = Object.entries(UNITS).find(([, one]) => size % one === 0)!;
  return `${size / each}${unit}`;
}
