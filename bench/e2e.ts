// Speed of the whole stack: one client's sequential puts.

import type { Round, Settings } from './benchmark.ts';
import { prepareSpeed } from './writes.ts';

export const rounds = 15;

export const hasTrial = true;

export const prepare = (settings: Settings): Round => prepareSpeed(settings, 'sequential');
