import { sum } from 'd3-array';
import { sinceStart } from './meter.ts';

/** bbolt lets a file grow by this much at once. Smaller databases are not reported. */
const SMALL_BYTES = 16 * 2 ** 20;
/** The memory that an idle member with a database of `SMALL_BYTES` needs. */
const SMALL_MEMORY_BYTES = 50e6 + SMALL_BYTES;
const HOUR_US = 3600e6;

/**
 * Reports the size and growth of the members' databases, and their memory, unless all are small. The first function takes a
 * reading at the start and at the end of the measurement. A member's `incarnations` has the metrics of each process that it has
 * run.
 */
export const databases = sinceStart(
  ({ simulator, members }) => {
    for (const member of members) member.measure();
    return {
      nowUs: simulator.nowUs,
      members: members.map(({ name, database, metrics, incarnations, memoryKills, config }) => ({
        name,
        sizeBytes: database.sizeBytes,
        inUseBytes: database.inUseBytes,
        memoryBytes: metrics.memoryBytes.value,
        peakBytes: Math.max(...incarnations.map(({ peakMemoryBytes }) => peakMemoryBytes)),
        kills: config.memoryLimitBytes === undefined ? undefined : memoryKills.count,
      })),
    };
  },
  ({ record }, before, now) => {
    const kills = now.members.flatMap(({ kills }) => kills ?? []);
    if (kills.length > 0) record('out_of_memory_kills', 'count', sum(kills));
    if (kills.length > 0 || now.members.some(({ peakBytes }) => peakBytes > SMALL_MEMORY_BYTES)) {
      for (const { name, peakBytes } of now.members) record(`peak_memory_${name}`, 'bytes', peakBytes);
    }
    if (now.members.every(({ sizeBytes }) => sizeBytes < SMALL_BYTES)) return;
    for (const { name, sizeBytes, inUseBytes, memoryBytes } of now.members) {
      record(`database_${name}`, 'bytes', sizeBytes);
      record(`database_in_use_${name}`, 'bytes', inUseBytes);
      record(`memory_${name}`, 'bytes', memoryBytes);
    }
    const hours = (now.nowUs - before.nowUs) / HOUR_US;
    const grown = Math.max(...now.members.map(({ inUseBytes }, i) => inUseBytes - before.members[i]!.inUseBytes));
    if (hours > 0) record('database_growth', 'bytes/h', grown / hours);
  },
);
