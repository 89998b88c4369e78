// Speed of the whole stack: one client's sequential puts.

import { prepareSpeed } from './writes.ts';

export const rounds = 15;

export const prepare = ({ dist }) => prepareSpeed(dist, 'sequential');
