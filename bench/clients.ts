// Speed of the whole stack under load: puts from 1000 clients on 1000 connections.

import { prepareSpeed } from './writes.ts';

export const rounds = 9;

export const prepare = ({ dist }) => prepareSpeed(dist, 'clients');
