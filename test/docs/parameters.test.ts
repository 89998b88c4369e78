import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { DiskConfig } from '../../src/model/etcd/config.ts';
import { DISK_PROFILES, ESTIMATED_DISKS } from '../../src/scenario/disks.ts';
import { VOLUME_TYPES } from '../../src/scenario/volumes.ts';

const lines = readFileSync(new URL('../../docs/internals/parameters.md', import.meta.url), 'utf8').split('\n');
const BYTES: Record<string, number> = { MiB: 2 ** 20, MB: 1e6, GB: 1e9 };

test.each([...VOLUME_TYPES, 'nvme' as const])('the documented values of the disk preset %s match the code', (name) => {
  const disk: DiskConfig = DISK_PROFILES[name];
  const [, fsync, basis, limits] = lines.find((line) => line.startsWith(`| \`${name}\``))!.split(' | ');
  const [, rate, unit] = /(\d+) (\w+)\/s/.exec(limits!)!;
  expect(disk.fsync).toMatchObject({ medianUs: 1000 * Number.parseFloat(fsync!) });
  expect(disk.operations?.baselinePerSec).toBe(Number.parseInt(limits!, 10) || undefined);
  expect(disk.writeBytesPerSec).toBeCloseTo(Number(rate) * BYTES[unit!]!);
  expect(basis!.includes('estimate')).toBe(ESTIMATED_DISKS.includes(name));
});
