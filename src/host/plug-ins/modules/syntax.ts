/*
 * Parses a module of a user's plug-in, and finds its imports and its uses of globals. These are needed to rewrite the module as a
 * function, and to decide whether runs with it can be cached.
 */

import { type AnyNode, type Identifier, type ImportExpression, type Program, parse } from 'acorn';
import { ancestor } from 'acorn-walk';
import { analyze } from 'eslint-scope';

/** A use of a variable. */
export interface Use {
  readonly node: Identifier;
  readonly parent: AnyNode | undefined;
}

/** The parts of a module's code that connect it with anything else. */
export interface Syntax {
  readonly program: Program;
  /** Uses of variables that the module does not declare. */
  readonly globals: readonly Use[];
  /** Uses of what it imports with `import ... from`. */
  readonly imported: readonly Use[];
  readonly importCalls: readonly ImportExpression[];
  readonly importMetas: readonly AnyNode[];
  /** The names after a dot, anywhere. */
  readonly properties: ReadonlySet<string>;
  readonly hasTopLevelAwait: boolean;
}

/** @throws SyntaxError */
export function syntaxOf(code: string, sourceType: 'module' | 'commonjs'): Syntax {
  const program = parse(code, { ecmaVersion: 'latest', sourceType, ranges: true });
  const parents = new Map<AnyNode, AnyNode | undefined>();
  const importCalls: ImportExpression[] = [];
  const importMetas: AnyNode[] = [];
  const properties = new Set<string>();
  let hasTopLevelAwait = false;
  const noteAwait = (path: readonly AnyNode[]): void => {
    hasTopLevelAwait ||= !path.some(({ type }) => type.includes('Function'));
  };
  ancestor(program, {
    Identifier: (node, _, path) => parents.set(node, path.at(-2)),
    ImportExpression: (node) => importCalls.push(node),
    MetaProperty: (node) => node.meta.name === 'import' && importMetas.push(node),
    MemberExpression: ({ property, computed }) =>
      !computed && property.type === 'Identifier' && properties.add(property.name),
    AwaitExpression: (_node, _, path) => noteAwait(path),
    ForOfStatement: (node, _, path) => node.await && noteAwait(path),
    VariableDeclaration: ({ kind }, _, path) => kind === 'await using' && noteAwait(path),
  });
  const { scopes, globalScope } = analyze(program as never, { ecmaVersion: 2022, sourceType, ignoreEval: true });
  const uses = (references: readonly { readonly identifier: object }[]): Use[] =>
    references.map(({ identifier }) => ({
      node: identifier as Identifier,
      parent: parents.get(identifier as AnyNode),
    }));
  const bindings = scopes.flatMap(({ variables }) => variables).filter(({ defs }) => defs[0]?.type === 'ImportBinding');
  return {
    program,
    globals: uses(globalScope?.through ?? []),
    imported: uses(bindings.flatMap(({ references }) => references)),
    importCalls,
    importMetas,
    properties,
    hasTopLevelAwait,
  };
}

/** The value of a string literal, or of a template without substitutions; undefined for any other expression. */
export function literalText(node: AnyNode | undefined): string | undefined {
  if (node?.type === 'Literal' && typeof node.value === 'string') return node.value;
  if (node?.type === 'TemplateLiteral' && node.expressions.length === 0)
    return node.quasis[0]?.value.cooked ?? undefined;
  return undefined;
}

/** The specifier in `require('specifier')`; undefined for any other use of a variable. */
export function requiredName({ node, parent }: Use): string | undefined {
  const isCall = node.name === 'require' && parent?.type === 'CallExpression' && parent.callee === node;
  return isCall ? literalText(parent.arguments[0]) : undefined;
}
