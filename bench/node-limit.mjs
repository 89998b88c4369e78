// The search for the node limit, which takes longer than all of bench/commands.mjs.

import { costsOf } from './commands.mjs';

const LIMIT = ['limit', 'decisions/capacity', '--vary', 'workload.nodes=100..20000'];

export const rounds = 1;

export const prepare = ({ dist }) => costsOf(dist, [[...LIMIT, '--expect', 'api_latency_p99 < 1s']]);
