/*
 * Keeps the closures of a run in V8's young generation, so that a short run's garbage costs nothing to collect.
 *
 * V8 takes `object.name = () => ...` for the definition of a method, and allocates that closure in the old generation. A single one then
 * keeps its whole run alive until the next full collection, and every minor collection has to copy the dead run. Class fields compile
 * to such assignments. This plug-in rewrites them as `object.name = (0, () => ...)`, which means the same.
 */

import { type Plugin, Visitor } from 'vite';

export const youngClosures: Plugin = {
  name: 'young-closures',
  // Earlier hooks are followed by the bundler's own simplifications, which would undo this.
  generateBundle(_options, bundle) {
    for (const chunk of Object.values(bundle)) {
      if (chunk.type !== 'chunk') continue;
      const insertions: (readonly [offset: number, text: string])[] = [];
      new Visitor({
        AssignmentExpression({ left, right }) {
          if (left.type === 'MemberExpression' && right.type === 'ArrowFunctionExpression')
            insertions.push([right.start, '(0, '], [right.end, ')']);
        },
      }).visit(this.parse(chunk.code));

      // No line is added, so the source map still names the right lines.
      let { code } = chunk;
      for (const [offset, text] of insertions.sort(([a], [b]) => b - a))
        code = code.slice(0, offset) + text + code.slice(offset);
      chunk.code = code;
    }
  },
};
