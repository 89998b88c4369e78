import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { fullVersionOf } from '../../../src/model/etcd/release.ts';
import { resolved } from '../../run/scenarios.ts';

test('all etcd modules in driver/server are pinned to the release that is simulated by default', () => {
  const { members } = resolved('{ name: defaults, workload: { kind: idle }, stop: { after: 1s } }').cluster;
  const goMod = readFileSync('driver/server/go.mod', 'utf8');
  const required = [...goMod.matchAll(/go\.etcd\.io\/etcd\/\S+ v(\S+)/g)].map(([, version]) => version);
  expect([...new Set(required)]).toEqual([fullVersionOf(members[0]!)]);
});
