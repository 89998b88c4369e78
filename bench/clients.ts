// Speed of the whole stack under load: puts from 1000 clients on 1000 connections.

import type { Round, Settings } from './benchmark.ts';
import { prepareSpeed } from './writes.ts';

export const rounds = 9;

export const hasTrial = true;

export const prepare = (settings: Settings): Round => prepareSpeed(settings, 'clients');
