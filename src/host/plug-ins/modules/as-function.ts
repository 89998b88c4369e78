/*
 * Rewrites a module of a user's plug-in as the body of a function, which can be called once per simulation run. Node itself
 * evaluates an ES module only once per URL, and never frees it. Lines keep their numbers, for stack traces.
 *
 * Example: `import { a } from './x.js'; export const b = a;` becomes, in essence,
 *
 *     const [__etcdsim0] = __etcdsim.imports;
 *     return (function* () { __etcdsim.export({ b: () => b }); yield; const b = __etcdsim0["a"]; })();
 */

import type { AnyNode, Identifier, Literal, Pattern } from 'acorn';
import type { Syntax } from './syntax.ts';

/** The parameter through which such a function gets its `Host`. */
export const HOST = '__etcdsim';

/** What the rewritten code uses instead of `import`, `export`, `import()` and `import.meta`. */
export interface Host {
  /** The namespace of each of the module's `StaticImport`s. */
  readonly imports: readonly object[];
  export(getters: Readonly<Record<string, () => unknown>>): void;
  import(specifier: unknown): Promise<object>;
  readonly meta: object;
}

/** An `import` or `export ... from` statement. */
export interface StaticImport {
  readonly specifier: string;
  /** The exports that it needs. */
  readonly names: readonly string[];
  /** Whether it is `export * from`. */
  readonly exportsAll: boolean;
}

/** Replaces the source from offset `start` to `end` by `text`. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export function commonJsBody(code: string, syntax: Syntax): string {
  return applyEdits(code, hostEdits(syntax));
}

const DEFAULT = `${HOST}_default`;
const EXPORT_DEFAULT = /^export(?:\s|\/\*[\s\S]*?\*\/|\/\/.*)*?default/;

/** The body returns a generator. Its first `next` declares the module's exports, and its second runs the module's code. */
export function esModuleBody(code: string, syntax: Syntax): { body: string; imports: readonly StaticImport[] } {
  const imports: StaticImport[] = [];
  /** The expression that stands for each imported variable. */
  const bindings = new Map<string, string>();
  /** The variable or expression behind each export. */
  const exported = new Map<string, string>();
  const edits = hostEdits(syntax);
  const remove = ({ start }: AnyNode, end: number): number => edits.push({ start, end, text: ';' });
  /** Registers an import. The returned function gives the expression for one imported name, or without a name for the namespace. */
  const importFrom = (source: Literal, exportsAll = false): ((name?: Identifier | Literal | 'default') => string) => {
    const names: string[] = [];
    const namespace = `${HOST}${imports.push({ specifier: String(source.value), names, exportsAll }) - 1}`;
    return (name) => {
      if (name === undefined) return namespace;
      names.push(name === 'default' ? name : nameOf(name));
      return `${namespace}[${JSON.stringify(names.at(-1))}]`;
    };
  };

  // Remove the import and export syntax, and note what it declares.
  for (const node of syntax.program.body) {
    if (node.type === 'ImportDeclaration') {
      const member = importFrom(node.source);
      for (const each of node.specifiers) {
        const name = each.type === 'ImportSpecifier' ? each.imported : 'default';
        bindings.set(each.local.name, each.type === 'ImportNamespaceSpecifier' ? member() : member(name));
      }
      remove(node, node.end);
    } else if (node.type === 'ExportAllDeclaration') {
      const member = importFrom(node.source, !node.exported);
      if (node.exported) exported.set(nameOf(node.exported), member());
      remove(node, node.end);
    } else if (node.type === 'ExportNamedDeclaration') {
      const { source, declaration, specifiers } = node;
      const member = source ? importFrom(source) : nameOf;
      for (const each of specifiers) exported.set(nameOf(each.exported), member(each.local));
      const declared = declaration?.type === 'VariableDeclaration' ? declaration.declarations : [declaration];
      for (const name of declared.flatMap((each) => namesIn(each?.id))) exported.set(name, name);
      remove(node, declaration?.start ?? node.end);
    } else if (node.type === 'ExportDefaultDeclaration') {
      const { declaration, start, end } = node;
      const isDeclared = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration';
      const name = isDeclared ? declaration.id?.name : undefined;
      exported.set('default', name ?? DEFAULT);
      const keywordsEnd = start + EXPORT_DEFAULT.exec(code.slice(start, end))![0].length;
      edits.push({ start, end: keywordsEnd, text: name ? ';' : `;const ${DEFAULT} =` }, { start: end, end, text: ';' });
    }
  }

  // Replace each use of an imported variable by a read of its namespace, which keeps the binding live.
  for (const { node, parent } of syntax.imported) {
    const key = parent?.type === 'Property' && parent.shorthand ? `${node.name}: ` : '';
    edits.push({ start: node.start, end: node.end, text: key + bindings.get(node.name) });
  }

  // Wrap the code. The head shares the first line, so that line numbers stay the same.
  const getters = [...exported].map(
    ([name, value]) => `[${JSON.stringify(name)}]: () => ${bindings.get(value) ?? value}`,
  );
  const head = [
    `'use strict'; const [${imports.map((_, i) => HOST + i).join(', ')}] = ${HOST}.imports;`,
    `return (${syntax.hasTopLevelAwait ? 'async ' : ''}function* () { ${HOST}.export({ ${getters.join(', ')} }); yield;`,
  ];
  return { body: `${head.join(' ')}${applyEdits(code, edits)}\n})();`, imports };
}

/** Redirects `import()` and `import.meta` to the host. */
function hostEdits({ importCalls, importMetas }: Syntax): Edit[] {
  return [
    ...importCalls.map(({ start }) => ({ start, end: start, text: `${HOST}.` })),
    ...importMetas.map(({ start, end }) => ({ start, end, text: `${HOST}.meta` })),
  ];
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

/** The variables that a declaration declares. */
function namesIn(pattern: Pattern | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((each) => namesIn(each.type === 'Property' ? each.value : each));
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn);
    case 'AssignmentPattern':
      return namesIn(pattern.left);
    case 'RestElement':
      return namesIn(pattern.argument);
    default:
      return [];
  }
}

/** Applies the edits, and keeps the line breaks of the replaced text. An edit inside of another edit is dropped. */
function applyEdits(code: string, edits: readonly Edit[]): string {
  let result = '';
  let done = 0;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    if (start < done) continue;
    result += code.slice(done, start) + text + code.slice(start, end).replace(/[^\n]/g, '');
    done = end;
  }
  return result + code.slice(done);
}
