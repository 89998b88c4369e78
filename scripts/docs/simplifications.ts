// What the model leaves out: the comments in src/ that begin with `Model:`, by folder.

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { group } from 'd3-array';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The headings, each with the folders that it covers. A file goes under the first heading that matches. */
const PARTS: readonly (readonly [heading: string, folders: RegExp])[] = [
  ['Engine', /^engine\//],
  ['Network', /^model\/network\//],
  ['etcd', /^model\/(etcd|api|raft)\//],
  ['Client', /^model\/client\//],
  ['Workloads', /^model\/workload\//],
  ['Other programs, and running a scenario', /^(model|scenario|run)\//],
  ['Tools', /^/],
];

export function simplificationsList(): string {
  const files = readdirSync(`${ROOT}src`, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith('.ts'))
    .sort();
  const entries = files.flatMap((path) =>
    simplificationsIn(readFileSync(`${ROOT}src/${path}`, 'utf8')).map((text) => ({ path, text })),
  );
  return PARTS.map(([heading, folder], i) => {
    const earlier = PARTS.slice(0, i).map(([, each]) => each);
    const own = entries.filter(({ path }) => folder.test(path) && !earlier.some((each) => each.test(path)));
    const lines = [...group(own, ({ path }) => path)].map(([path, ofFile]) => {
      const list = ofFile.map(({ text }) => (ofFile.length === 1 ? ` ${text}` : `\n  - ${text}`));
      return `- \`src/${path}\`:${list.join('')}`;
    });
    return `## ${heading}\n\n${lines.join('\n')}`;
  }).join('\n\n');
}

const COMMENT = /\/\*[\s\S]*?\*\/|(?:^[ \t]*\/\/.*\n)+/gm;

/** The text of each `Model:` comment. It ends with its paragraph, or where a source is named. */
export function simplificationsIn(code: string): string[] {
  return [...code.matchAll(COMMENT)].flatMap(([comment]) => {
    const text = comment.replace(/\s*\*\/$/, '').replace(/^[ \t]*(?:\/\*\*?|\*|\/\/)[ \t]?/gm, '');
    return text.split(/\n\s*\n|\n(?=@|Source:|Model:)/).flatMap((paragraph) => {
      const marked = /\bModel: ([\s\S]*)/.exec(paragraph);
      return marked === null ? [] : [marked[1]!.replace(/\s+/g, ' ').trim()];
    });
  });
}
