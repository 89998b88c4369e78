import { posix } from 'node:path';
import ts from 'typescript';
import { type Finding, finding, nodesOf, parse, type Source } from './source.ts';

const WRAPPER = 'test/processes.ts';
const MODULE = /^(?:node:)?child_process$/;

const importsOf = (source: Source): readonly ts.ImportDeclaration[] =>
  parse(source).statements.filter(ts.isImportDeclaration);
const nameOf = ({ moduleSpecifier }: ts.ImportDeclaration): string => (moduleSpecifier as ts.StringLiteral).text;

/** Tests start processes through test/processes.ts. A script that they use gives each process a `timeout`. */
export function processesWithoutDeadline(source: Source): readonly Finding[] {
  if (source.path === WRAPPER || !source.text.includes('child_process')) return [];
  const file = parse(source);
  const imports = importsOf(source).filter((each) => MODULE.test(nameOf(each)));
  if (source.path.startsWith('test/')) {
    return imports.map((each) => finding(file, each, `import ${WRAPPER} instead, which gives each process a deadline`));
  }
  const starters = imports.flatMap(nodesOf).flatMap((node) => (ts.isIdentifier(node) ? node.text : []));
  return nodesOf(file)
    .filter(ts.isCallExpression)
    .filter((call) => starters.includes(call.expression.getText().split('.')[0]!) && !hasTimeout(call))
    .map((call) => finding(file, call, 'a process without a timeout'));
}

function hasTimeout(call: ts.CallExpression): boolean {
  const options = call.arguments.filter(ts.isObjectLiteralExpression).flatMap(({ properties }) => [...properties]);
  return options.some(({ name }) => name?.getText() === 'timeout');
}

/** The scripts that tests import, directly or through other scripts. */
export function scriptsUsedBy(tests: readonly Source[], scripts: readonly Source[]): readonly Source[] {
  const used = new Set<Source>();
  const follow = (source: Source): void => {
    // Parsing every test would take seconds.
    if (source.path.startsWith('test/') && !/\/(?:bench|scripts)\//.test(source.text)) return;
    const paths = importsOf(source).map((each) => posix.join(posix.dirname(source.path), nameOf(each)));
    for (const script of scripts.filter((each) => paths.includes(each.path) && !used.has(each))) {
      used.add(script);
      follow(script);
    }
  };
  tests.forEach(follow);
  return [...used];
}
