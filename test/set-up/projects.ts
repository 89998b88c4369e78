/*
 * Divides the tests among Vitest's projects.
 *
 * A test's tags put it into one of three *tiers*. `npm test` runs the short tests, the gate adds the long ones, and the full run adds
 * the slow ones. Files that start real etcd or Slurm have projects of their own. Their tests mostly wait, so .ci/run runs them beside
 * the others.
 */

import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { OPTIONAL_PROGRAMS } from '../../scripts/optional-programs.ts';
import { LONG_DEADLINE_MS, SHORT_DEADLINE_MS } from './deadlines.ts';

export type Tier = 'short' | 'long' | 'slow';

export interface Project {
  readonly name: string;
  readonly tier: Tier;
  readonly include: string[];
  readonly tagsFilter: string;
  readonly deadlineMs: number;
}

const PROGRAMS = Object.keys(OPTIONAL_PROGRAMS);
const SLOW_TAGS = ['slow', ...PROGRAMS.filter((name) => OPTIONAL_PROGRAMS[name]!.isSlow)];
const LONG_TAGS = ['long', ...PROGRAMS.filter((name) => name !== 'bash' && !SLOW_TAGS.includes(name))];

export function tierOf(tags: readonly string[]): Tier {
  if (tags.some((tag) => SLOW_TAGS.includes(tag))) return 'slow';
  return tags.some((tag) => LONG_TAGS.includes(tag)) ? 'long' : 'short';
}

const [IS_SLOW, IS_LONG] = [SLOW_TAGS, LONG_TAGS].map((tags) => `(${tags.join(' || ')})`);
/** The same rule as `tierOf`, in the form that Vitest takes. */
const FILTERS = { short: `!${IS_LONG} && !${IS_SLOW}`, long: `${IS_LONG} && !${IS_SLOW}`, slow: IS_SLOW! };

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const FILES = globSync('test/**/*.test.ts', { cwd: ROOT }).map((path) => {
  const text = readFileSync(ROOT + path, 'utf8');
  return {
    path: path.replaceAll('\\', '/'),
    lowestTier: tierOf(text.match(/(?<=@module-tag )\w+/g) ?? []),
    startsServers: /\btags\b.*'(?:etcd|slurm)'/.test(text),
  };
});

function project(name: string, tier: Tier, includes: (file: (typeof FILES)[number]) => boolean): Project {
  const include = FILES.filter(includes).map(({ path }) => path);
  const deadlineMs = tier === 'short' ? SHORT_DEADLINE_MS : LONG_DEADLINE_MS;
  return { name, tier, include, tagsFilter: FILTERS[tier], deadlineMs };
}

// Vitest would load a file even if it leaves out all of its tests, hence the conditions on `lowestTier`.
export const PROJECTS: readonly Project[] = [
  project('fast', 'short', ({ lowestTier }) => lowestTier === 'short'),
  project('long', 'long', ({ lowestTier, startsServers }) => lowestTier !== 'slow' && !startsServers),
  project('servers', 'long', ({ lowestTier, startsServers }) => lowestTier !== 'slow' && startsServers),
  project('slow', 'slow', ({ startsServers }) => !startsServers),
  project('slow-servers', 'slow', ({ startsServers }) => startsServers),
];

export function tierOfProject(name: string): Tier {
  return PROJECTS.find((project) => project.name === name)!.tier;
}
