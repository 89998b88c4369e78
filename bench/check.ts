// Search speed of `etcdsim check` at both levels, with all invariants.
// If ETCDSIM_REFERENCE contains rig/swarm/swarm.mjs, a minimal random walk with four checks, it is measured for comparison.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const SWARM = join(process.env.ETCDSIM_REFERENCE ?? '.', 'rig/swarm/swarm.mjs');
const SWARM_MOVES_PER_RUN = 600;
const SWARM_SECONDS = 2;
const RUNS = { core: 2000, members: 100 };

export const rounds = 3;

export async function prepare({ dist }) {
  // Releases up to 1.4.0 have the search in run/check/, and 1.0.0 has it in two other folders.
  const folder = ['search', 'run/check'].find((each) => existsSync(new URL(each, dist)));
  const [levels, search] = folder === undefined ? ['run/schedules', 'tools/check'] : [folder, folder];
  const walk = new URL(`${levels}/core/random-walk.js`, dist);
  // Releases up to 0.3.0 have only one level.
  if (!existsSync(walk)) return () => [];
  const { MOVES_PER_RUN } = await import(walk);
  const { explore } = await import(`${dist}${search}/explore.js`);
  const perSecond = async (budget) => {
    const before = process.cpuUsage();
    await explore({ seed: 'bench', ...budget });
    return (budget.runs + budget.coreRuns) / (process.cpuUsage(before).user / 1e6);
  };
  await perSecond({ runs: RUNS.members, coreRuns: RUNS.core });
  return async () => {
    const members = await perSecond({ runs: RUNS.members, coreRuns: 0 });
    const core = MOVES_PER_RUN * (await perSecond({ runs: 0, coreRuns: RUNS.core }));
    const own = [
      { figure: 'complete members', unit: 'runs/s', value: members },
      { figure: 'Raft core', unit: 'moves/s', value: core },
    ];
    if (!existsSync(SWARM)) return own;
    const minimal = swarmMovesPerSecond(dist);
    return [
      ...own,
      { figure: 'minimal walk', unit: 'moves/s', value: minimal },
      { figure: 'Raft core / minimal walk', unit: 'ratio', value: core / minimal },
    ];
  };
}

/** The speed of swarm.mjs in the last of its three searches, after it has warmed up. */
function swarmMovesPerSecond(dist) {
  const args = [SWARM, fileURLToPath(new URL('..', dist)), SWARM_SECONDS];
  const printed = execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 600_000 });
  return (SWARM_MOVES_PER_RUN * /(\d+) runs\s*$/.exec(printed)[1]) / SWARM_SECONDS;
}
