import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The copyright and licence of one work in a bundle. */
export interface Notice {
  /** Such as `yaml 2.9.1 (ISC)`. */
  readonly title: string;
  readonly text: string;
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

const PACKAGE_FOLDER = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)(?:[-_.](?!(?:.*\.)?(?:[cm]?js|ts|json)$).*)?$/i;
/** A block comment, or consecutive line comments, at the start of a line. */
const COMMENT = /^[ \t]*\/\*[\s\S]*?\*\/|(?:^[ \t]*\/\/.*\n)+/gm;
const COPYRIGHT = /copyright (?:\(c\)|©|\d{4})/i;

/** The bundler and its plug-ins add a few functions of their own, as modules whose ids have these prefixes. */
const GENERATORS = { rolldown: '\0rolldown/', vite: '\0vite/', '@vitejs/plugin-vue': '\0plugin-vue:' };

/** Packages whose licence is not simply the content of their licence files. */
const TEXT_OF: Readonly<Record<string, (folder: string) => string>> = {
  // Its quantizer has other authors, which the minified module does not name.
  gifenc: (folder) => `${licenceFiles(folder)}\n\n${copyrightComments(join(folder, 'src/pnnquant2.js')).join('\n')}`,
  seedrandom: (folder) => /^Copyright .*?IN THE SOFTWARE\./ms.exec(read(join(folder, 'README.md')))?.[0] ?? '',
  // The rest of the licence file covers packages that are bundled only in Vite itself.
  vite: (folder) => /^MIT License.*?SOFTWARE\.$/ms.exec(licenceFiles(folder))?.[0] ?? '',
};

const withSlashes = (path: string): string => path.replaceAll('\\', '/');

/** The folder of the package that a file belongs to, with forward slashes; undefined for etcdsim's own files. */
export function packageFolderOf(file: string, root = ROOT): string | undefined {
  const folder = PACKAGE_FOLDER.exec(withSlashes(file))?.[0];
  // etcdsim itself may be built inside a node_modules folder.
  return folder === undefined || withSlashes(root).startsWith(`${folder}/`) ? undefined : folder;
}

/**
 * The notices for a bundle: one for etcdsim, one for etcd-io/raft, and one per package, sorted by name.
 *
 * A package's dependencies count as bundled too, since its published files may contain them: d3-array's contain internmap.
 *
 * @param ids the ids of all modules and assets in the bundle
 * @throws Error if a package has no licence text
 */
export function noticesFor(ids: readonly string[]): readonly Notice[] {
  const files = [...new Set(ids.map((id) => id.replace(/^\0|\?.*/g, '')))].sort();
  const folders = new Set(files.flatMap((file) => packageFolderOf(file) ?? []));
  // The loop also visits the folders that it adds.
  for (const folder of folders) for (const dependency of dependenciesOf(folder)) folders.add(dependency);
  for (const [name, prefix] of Object.entries(GENERATORS)) {
    if (ids.some((id) => id.startsWith(prefix))) folders.add(installed(name, ROOT));
  }
  const notices = [...folders].map((folder) =>
    noticeOf(
      folder,
      files.filter((file) => packageFolderOf(file) === folder),
    ),
  );
  const byTitle = new Map(notices.map((notice) => [notice.title, notice]));
  return [
    { title: 'etcdsim (MIT)', text: read(join(ROOT, 'LICENSE')) },
    { title: 'etcd-io/raft (Apache-2.0)', text: read(join(ROOT, 'licenses/etcd-io-raft.txt')) },
    ...[...byTitle.keys()].sort().map((title) => byTitle.get(title)!),
  ];
}

/** @param files the package's bundled files. Their comments, which the bundler removes, may name further authors. */
function noticeOf(folder: string, files: readonly string[]): Notice {
  const { name, version, license } = manifestOf(folder);
  const licence = (TEXT_OF[name] ?? licenceFiles)(folder);
  if (licence === '') {
    throw new Error(`${name} is bundled, but has no licence text: say in scripts/bundling/notices.ts where it is`);
  }
  const comments = new Set(files.filter((file) => /\.[cm]?js$/.test(file)).flatMap(copyrightComments));
  const title = `${name} ${version}${typeof license === 'string' ? ` (${license})` : ''}`;
  return { title, text: [licence, ...comments].join('\n\n') };
}

function licenceFiles(folder: string): string {
  const entries = readdirSync(folder, { withFileTypes: true });
  const names = entries.flatMap((entry) => (entry.isFile() && LICENCE_FILE.test(entry.name) ? entry.name : []));
  const texts = names.sort().map((name) => read(join(folder, name)));
  return texts.join('\n\n').trim();
}

/** The text of a file's comments that state a copyright. */
function copyrightComments(file: string): readonly string[] {
  const comments = read(file).match(COMMENT) ?? [];
  return comments
    .filter((comment) => COPYRIGHT.test(comment))
    .map((comment) => comment.replace(/\*+\/$|^[ \t]*(?:\/\/|\/\*+!?|\*(?!\/)) ?/gm, '').trim());
}

function dependenciesOf(folder: string): readonly string[] {
  return Object.keys(manifestOf(folder).dependencies ?? {}).map((name) => installed(name, folder));
}

/** Finds a package's folder as Node would resolve it from the folder `from`. */
function installed(name: string, from: string): string {
  const folder = join(from, 'node_modules', name);
  if (existsSync(folder)) return withSlashes(folder);
  if (dirname(from) === from) throw new Error(`${name} is not installed`);
  return installed(name, dirname(from));
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(read(join(folder, 'package.json')));
}

function read(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim();
}
