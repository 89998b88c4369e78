/* Tests which files of a folder `import` reads. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readFiles } from '../../../src/tools/import/sources/files.ts';
import { emptyFolder } from '../../empty-folder.ts';

function folderWithDropIn(name: string) {
  const folder = emptyFolder();
  const file = join(folder, 'config.yaml.d', name);
  mkdirSync(join(folder, 'config.yaml.d'));
  writeFileSync(file, 'etcd-arg: [election-timeout=2500]\n');
  return { folder, file };
}

test.each(['etcd.yaml', 'etcd.yml', 'ETCD.YAML', 'etcd.yaml.txt'])('the drop-in %s is read', (name) => {
  const { folder, file } = folderWithDropIn(name);
  expect(readFiles([folder], () => {})).toMatchObject([{ kind: 'settings', source: file }]);
});

test.each(['etcd.yaml.bak', 'etcd.yaml~', 'etcd.disabled'])(
  '%s is skipped as K3s skips it, unless it is named',
  (name) => {
    const { folder, file } = folderWithDropIn(name);
    const skipped: unknown[] = [];
    expect(readFiles([folder], (...report) => skipped.push(report))).toEqual([]);
    expect(skipped).toEqual([[file, expect.stringContaining('only .yaml and .yml')]]);
    expect(readFiles([file], () => {})).toMatchObject([{ kind: 'settings' }]);
  },
);

test.each([
  [['config.yaml', 'config.yaml.bak', 'config.yaml.old-2', 'config.yaml.20260202', 'config.yaml~'], ['config.yaml']],
  [['config.yaml.bak'], ['config.yaml.bak']],
  [
    ['config.yaml', 'config.yaml.n2'],
    ['config.yaml', 'config.yaml.n2'],
  ],
])('a backup is skipped only beside its original: of %j, import reads %j', (names, expected) => {
  const folder = emptyFolder();
  for (const name of names) writeFileSync(join(folder, name), 'cluster-init: true\n');
  expect(readFiles([folder], () => {})).toMatchObject(expected.map((name) => ({ source: join(folder, name) })));
});

test('a backup that is named together with its folder is read once, and is not reported as skipped', () => {
  const { folder, file } = folderWithDropIn('etcd.yaml.bak');
  const skipped: string[] = [];
  expect(readFiles([folder, file], (path) => skipped.push(path))).toHaveLength(1);
  expect(skipped).toEqual([]);
});
