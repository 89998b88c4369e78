import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

/** A file of the project as the checks see it. */
export interface Source {
  /** Relative to the project root, with forward slashes: `src/model/raft/log.ts`. */
  readonly path: string;
  readonly text: string;
}

/** A problem that a check found, such as `src/model/raft/log.ts:12: Math.random`. */
export type Finding = string;

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** Reads all files below a project folder that have one of the endings. Returns none if the folder does not exist. */
export function sourcesBelow(folder: string, endings: readonly string[]): Source[] {
  let names: string[];
  try {
    names = readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' });
  } catch {
    return [];
  }
  return names
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => !name.includes('node_modules/') && endings.some((ending) => name.endsWith(ending)))
    .sort()
    .map((name) => ({ path: `${folder}/${name}`, text: readFileSync(join(ROOT, folder, name), 'utf8') }));
}

/** Reads one project file. Returns undefined if the file does not exist. */
export function sourceAt(path: string): Source | undefined {
  try {
    return { path, text: readFileSync(join(ROOT, path), 'utf8') };
  } catch {
    return undefined;
  }
}

const WITHOUT_COMMENTS = { languageVersion: ts.ScriptTarget.ES2022, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };

const parsed = new WeakMap<Source, ts.SourceFile>();

/** Returns a file's syntax tree. Trees are cached, because the checks spend most of their time parsing. */
export function parse(source: Source): ts.SourceFile {
  let file = parsed.get(source);
  if (file === undefined) {
    const text = source.path.endsWith('.vue') ? scriptOf(source.text) : source.text;
    file = ts.createSourceFile(source.path, text, WITHOUT_COMMENTS, true);
    parsed.set(source, file);
  }
  return file;
}

/** The script of a Vue component, on the same lines as in the file. */
function scriptOf(text: string): string {
  const [, before = '', script = ''] = /^(.*?<script[^>]*>)(.*?)<\/script>/s.exec(text) ?? [];
  return before.replace(/[^\n]/g, '') + script;
}

export function finding(file: ts.SourceFile, node: ts.Node, what: string): Finding {
  const { line } = file.getLineAndCharacterOfPosition(node.getStart(file));
  return `${file.fileName}:${line + 1}: ${what}`;
}

/** Every node, parents first. */
export function nodesOf(root: ts.Node): readonly ts.Node[] {
  const nodes: ts.Node[] = [];
  const take = (node: ts.Node): void => {
    nodes.push(node);
    ts.forEachChild(node, take);
  };
  take(root);
  return nodes;
}
