import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path/posix';
import { expect, test } from 'vitest';

const FOLDERS = [
  '.ci',
  'balancer',
  'bench',
  'docs',
  'driver',
  'examples',
  'measurements',
  'notebooks',
  'scenarios',
  'schema',
  'scripts',
  'src',
  'test',
];
const FILES = [
  ...readdirSync('.'),
  'results/README.md',
  ...FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name}`.replaceAll('\\', '/')),
  ),
].filter(
  (path) =>
    /\.(md|ts|vue|mjs|js|yaml|json|sh)$/.test(path) && !/node_modules|^test\/(released\/.*\/|docs\/links)/.test(path),
);

const withoutCode = (text: string) => text.replace(/^```.*?^```/gms, '');

/** The anchors that GitHub gives to the headings of a page. */
function anchorsIn(text: string) {
  const headings = [...withoutCode(text).matchAll(/^#+ (.*)$/gm)];
  return headings.map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Markdown links and images are relative to their page. Paths in help, messages and comments are relative to the root. */
function linksIn(path: string, text: string): string[] {
  const fromRoot = [...text.matchAll(/(?<![\w/.-])docs\/[\w/-]+\.md(#[\w-]+)?/g)].map(([link]) => link);
  if (!path.endsWith('.md')) {
    return [...fromRoot, ...[...text.matchAll(/\$\{docs\}([\w/.#-]+)/g)].map(([, link]) => `docs/${link}`)];
  }
  const relative = [...withoutCode(text).matchAll(/(?:\]\(|<img [^>]*src="|srcset=")([^)"\s]+)/g)]
    .map(([, link = '']) => link)
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => (link.startsWith('#') ? `${path}${link}` : join(dirname(path), link)));
  return [...fromRoot, ...relative];
}

function isBroken(link: string) {
  const [path = '', anchor] = link.split('#');
  return !existsSync(path) || (anchor !== undefined && !anchorsIn(readFileSync(path, 'utf8')).includes(anchor));
}

const linksOf = (path: string) => linksIn(path, readFileSync(path, 'utf8'));

test('no internal link is broken in the docs, help or error messages', () => {
  const broken = FILES.flatMap((path) =>
    linksOf(path)
      .filter(isBroken)
      .map((link) => `${path}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test('the link check detects a missing page and a missing heading', () => {
  const page = linksIn(
    'docs/a.md',
    '[a](../README.md#other-tools) [b](../README.md#none) [c](none.md) [d](https://etcd.io)',
  );
  expect(page.filter(isBroken)).toEqual(['README.md#none', 'docs/none.md']);
  expect(linksIn('src/a.ts', "hint: 'see docs/none.md'").filter(isBroken)).toEqual(['docs/none.md']);
});

/** The source files that a page names in backticks, but that exist neither under `folder` nor relative to the root or src/. */
function missingFiles(text: string, folder: string): string[] {
  const below = FILES.filter((path) => path.startsWith(`${folder}/`));
  return [...text.matchAll(/`([\w./-]+\.(?:ts|vue|mjs))`/g)]
    .map(([, name = '']) => name)
    .filter((name) => !name.includes('NAME'))
    .filter((name) => !['.', 'src', folder].some((base) => existsSync(join(base, name))))
    .filter((name) => !below.some((path) => path.endsWith(`/${name}`)));
}

test('the pages for contributors name only source files that exist', () => {
  const pages = FILES.filter((path) => /^(src\/.*|docs\/internals\/.*|CONTRIBUTING|test\/README)\.md$/.test(path));
  const missing = pages.flatMap((path) =>
    missingFiles(readFileSync(path, 'utf8'), path.startsWith('src/') ? dirname(path) : 'src').map(
      (name) => `${path}: ${name}`,
    ),
  );
  expect(missing).toEqual([]);
});

test('the source file check does not accept a file of the same name in another folder', () => {
  expect(missingFiles('`cpu.ts`, `run/run.ts`, `worker.ts`', 'src/engine')).toEqual(['worker.ts']);
});
