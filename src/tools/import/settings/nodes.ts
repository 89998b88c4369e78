/*
 * Groups the files that have etcd's flags (*sources*) by the machine, or *node*, that they come from. Only their paths are used.
 *
 * A node is a folder, such as n1/, including its standard subfolders, such as n1/etc/systemd/system/. Files that are named alike,
 * such as n1-config.yaml and n1-k3s.service, or after such a folder, also make a node. A node *shares* the sources above its folder.
 */

import { dirname, resolve } from 'node:path';
import { groupBy } from '../../../engine/index.js';
import type { Settings } from '../parsed-input.js';

/** The sources of each node, by its `nodePath`. */
export type Nodes = ReadonlyMap<string, readonly Settings[]>;

/** What the path of a drop-in of systemd, K3s or RKE2 adds to that of the file that it amends. */
const IN_DROP_IN_FOLDER = /(?<=\.service|config\.yaml)\.d[\\/][^\\/]+$/i;

/** The words in standard paths and in the names of folders for one kind of file, which are the same on every node. */
const STANDARD_WORDS = `etc usr local lib opt default sysconfig systemd system units? services? server etcd env rancher k3s rke2
  configs? conf cfg patch(?:es)? ya?ml txt`;
const STANDARD_WORD = new RegExp(`^(?:${STANDARD_WORDS.split(/\s+/).join('|')})$`, 'i');

/** A path without its standard words: `/n1/` for /n1-config.yaml, /n1/k3s.service and /n1/config.yaml.d/etcd.yaml. */
export function nodePath(path: string): string {
  const steps = resolve(path.replace(IN_DROP_IN_FOLDER, '')).split(/[\\/]/);
  const ownWords = steps.map((step) => step.match(/[\p{L}\d]+/gu)?.filter((word) => !STANDARD_WORD.test(word)) ?? []);
  return ownWords.reduce((above, words) => (words.length === 0 ? above : `${above}${words.join('-')}/`), '/');
}

export function nodesOf(all: readonly Settings[]): Nodes {
  const paths = [...new Set(all.map(({ source }) => source))];
  const mentions = groupBy([...paths, ...paths.map(dirname)], nodePath);
  // A name that occurs in no other path says nothing, so the folder decides.
  return groupBy(all, ({ source }) => nodePath(mentions.get(nodePath(source))!.length > 1 ? source : dirname(source)));
}

/** A node's own sources, followed by those that it shares: one list per folder, the nearest first. */
export function levelsOf(node: string, nodes: Nodes): readonly (readonly Settings[])[] {
  const reachable = [...nodes].filter(([other]) => node.startsWith(other));
  return reachable.sort(([a], [b]) => b.length - a.length).map(([, sources]) => sources);
}
