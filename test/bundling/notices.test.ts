import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'vite';
import { describe, expect, test } from 'vitest';
import { licencesInHtml } from '../../scripts/bundling/licences.ts';
import { noticesFor, packageFolderOf } from '../../scripts/bundling/notices.ts';
import { emptyFolder } from '../empty-folder.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function packageFiles(name: string, more: object = {}): Record<string, string> {
  return {
    [`node_modules/${name}/package.json`]: JSON.stringify({ name, version: '1.0.0', license: 'MIT', ...more }),
    [`node_modules/${name}/index.js`]: `console.log('${name}');`,
    [`node_modules/${name}/LICENSE`]: `The licence of <${name}> costs $& nothing.`,
  };
}

test.each([
  ['/opt/etcdsim/node_modules/a/lib/a.js', '/opt/etcdsim/', '/opt/etcdsim/node_modules/a'],
  [
    '/opt/etcdsim/node_modules/a/node_modules/@b/c/c.js',
    '/opt/etcdsim/',
    '/opt/etcdsim/node_modules/a/node_modules/@b/c',
  ],
  ['D:\\etcdsim\\node_modules\\@b\\c\\c.js', 'D:\\etcdsim\\', 'D:/etcdsim/node_modules/@b/c'],
  ['/opt/etcdsim/src/a.ts', '/opt/etcdsim/', undefined],
  ['D:/app/node_modules/etcdsim/src/a.ts', 'D:\\app\\node_modules\\etcdsim\\', undefined],
])('packageFolderOf finds the third-party package, if any, that contains %s', (file, root, folder) => {
  expect(packageFolderOf(file, root)).toBe(folder);
});

test('a licence notice includes the copyright comments of the bundled files', () => {
  const code =
    '// Copyright (c) 2010 A. Other\n// MIT\nrun();\n/**\n * Copyright 2016 B. Else\n */\n// Nothing.\nrun();';
  const folder = folderWith({ ...packageFiles('a'), 'node_modules/a/index.js': code });
  expect(noticesFor([join(folder, 'node_modules/a/index.js')]).at(-1)).toEqual({
    title: 'a 1.0.0 (MIT)',
    text: 'The licence of <a> costs $& nothing.\n\nCopyright (c) 2010 A. Other\nMIT\n\nCopyright 2016 B. Else',
  });
});

describe('a bundled HTML page', () => {
  const FILES = {
    'index.html': '<!-- notices --><script type="module" src="./main.js"></script>',
    'main.js': `import 'of-page'; import './style.css'; import Work from './work.js?worker&inline'; new Work();`,
    'work.js': `import 'of-worker';`,
    'style.css': '@font-face { font-family: a; src: url("font/a.woff2"); }',
    'node_modules/font/a.woff2': 'letters',
    ...packageFiles('of-page', { dependencies: { inlined: '1' } }),
    ...Object.assign({}, ...['of-worker', 'font', 'inlined', 'unused'].map((name) => packageFiles(name))),
  };

  async function built(files: Readonly<Record<string, string>>): Promise<string> {
    const root = folderWith(files);
    const { page, worker } = licencesInHtml();
    await build({ root, configFile: false, logLevel: 'silent', plugins: [page], worker: { plugins: () => [worker] } });
    return readFileSync(join(root, 'dist/index.html'), 'utf8');
  }

  test('includes the licences of its modules, their dependencies, its worker and its font', async () => {
    const licensed = (await built(FILES)).match(/(?<=The licence of &lt;).*(?=&gt; costs \$&amp; nothing)/g);
    expect(licensed).toEqual(['font', 'inlined', 'of-page', 'of-worker']);
  });

  test.each(['of-page', 'of-worker', 'font'])('fails to build if the package %s has no licence text', async (name) => {
    const files = { ...FILES, [`node_modules/${name}/LICENSE`]: '\n', [`node_modules/${name}/license.js`]: 'code' };
    await expect(built(files)).rejects.toThrow(`${name} is bundled, but has no licence text`);
  });
});

describe('licence notices in the build', () => {
  const shipped = (file: string): string => readFileSync(new URL(`../../dist/${file}`, import.meta.url), 'utf8');

  test.each(['playground/index.html', 'program/licenses.md'])('%s credits etcd-io/raft and seedrandom', (file) => {
    const notices = shipped(file).split(/<details><summary>|^## /m);
    const of = (name: string) => notices.find((notice) => notice.startsWith(`${name} `));
    expect(of('etcd-io/raft')).toMatch(/Copyright 2015 The etcd Authors.*Apache License.*END OF TERMS AND CONDITIONS/s);
    expect(of('seedrandom')).toMatch(/David Bau.*Permission is hereby.*Johannes Baagøe.*Permission is hereby/s);
    expect(of('internmap')).toContain('Permission to use');
  });

  test('the playground includes the licences of its libraries and its font', () => {
    const page = shipped('playground/index.html');
    for (const name of ['@vue/runtime-core', '@codemirror/view', '@observablehq/plot', 'd3-scale', 'lru-cache']) {
      expect(page.includes(`<summary>${name} `), name).toBe(true);
    }
    expect(/The Inter Project Authors.*SIL OPEN FONT LICENSE Version 1\.1/s.test(page)).toBe(true);
  });
});
