import { type Plugin, parseSync, Visitor } from 'vite';

/** Finds the files that are worth parsing: `{`, any spaces and comments, and `...`. */
const MAY_BEGIN_WITH_SPREAD = /\{(?:\s|\/\/.*\r?\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*\.\.\./;

/**
 * Writes `{ __proto__: Object.prototype, ...old, more }` for `{ ...old, more }`, which means the same.
 *
 * Node 20 clones an object that is spread first, and gives each clone that then gains a property a hidden class of its own. That takes
 * over ten times as long as copying the properties, and slows down all code that such objects pass through.
 */
export function withCopyingSpreads(code: string, file: string): string {
  if (!MAY_BEGIN_WITH_SPREAD.test(code)) return code;
  const places: number[] = [];
  const visitor = new Visitor({
    ObjectExpression({ properties: [first, second] }) {
      if (first?.type !== 'SpreadElement' || second === undefined) return;
      // The bundler merges a literal into the one around it.
      if (first.argument.type !== 'ObjectExpression') places.push(first.start);
    },
  });
  visitor.visit(parseSync(file, code).program);
  const starts = [0, ...places.sort((a, b) => a - b)];
  return starts.map((start, i) => code.slice(start, starts[i + 1])).join('__proto__: Object.prototype, ');
}

/** Does that to the modules of a bundle. */
export const copyingSpreads: Plugin = {
  name: 'copying-spreads',
  enforce: 'pre',
  // Lines stay where they are, so their map does not change.
  transform: { filter: { id: /\.ts$/ }, handler: (code, id) => ({ code: withCopyingSpreads(code, id), map: null }) },
};
