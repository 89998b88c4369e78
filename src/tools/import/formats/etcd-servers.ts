/*
 * Finds kube-apiserver's `--etcd-servers` in any text: a manifest, a unit, a command line, or a configuration in YAML or JSON.
 * facts/endpoints.ts and facts/topology.ts say what it means.
 */

import type { ParsedInput } from '../parsed-input.ts';

/** What may stand between a flag and its value, and between the items of a list. JSON inside a string has backslashes. */
const PUNCTUATION = String.raw`(?:\\n|\bvalue:|-\s|[\s=:,"'\\[]){1,200}`;
const URL = String.raw`(?:https?|unixs?)://(?:\[[\da-f:.]+\]|[^\s,"'\\[\]])+`;

/** Matches a flag outside comments, and captures its value. */
const flagPattern = (name: string, value: string): RegExp =>
  new RegExp(String.raw`^(?:[^#\n]*?(?:--|["'\s]))?${name}(${value})`, 'im');

const ETCD_SERVERS = flagPattern('etcd-servers', `(?:${PUNCTUATION}${URL})+`);
const ADVERTISE_ADDRESS = flagPattern(`advertise-address${PUNCTUATION}`, String.raw`[\da-f]+[.:][\da-f.:]+`);

export function etcdServersIn(text: string, source: string): readonly ParsedInput[] {
  const value = text.includes('etcd-servers') ? ETCD_SERVERS.exec(text)?.[1] : undefined;
  if (value === undefined) return [];
  const urls = value.match(new RegExp(URL, 'gi'))!;
  return [
    { kind: 'etcd-servers', source, setting: '--etcd-servers', urls, ownAddress: ADVERTISE_ADDRESS.exec(text)?.[1] },
  ];
}
