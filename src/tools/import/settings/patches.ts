/*
 * Merges a distribution's main configuration file with the files that amend it, so that each node counts as one source.
 *
 * K3s and RKE2 read config.yaml, and then the *drop-ins* in config.yaml.d/ in alphabetical order. Source: their manuals.
 * A Talos *patch* does not say which machines it was applied to, so it is assumed to amend every machine file.
 */

import { basename, dirname, join, normalize } from 'node:path';
import { groups, sort } from 'd3-array';
import type { Settings } from '../parsed-input.js';
import { DROP_IN, isOfSameNode, levelsUp } from './paths.js';
import { RANCHER, TALOS } from './start.js';

/** The files of one node, in the order in which they apply. */
type Layers = readonly Settings[];

/** Replaces the files of each node with their merged settings, and keeps all other sources. */
export function withPatches(all: readonly Settings[]): readonly Settings[] {
  const files = all.filter(({ form }) => form === 'file');
  const nodes = [
    ...rancherLayers(files.filter(({ usual }) => usual === RANCHER)),
    // A file that names a member must not get the settings of the others, or pass its own on to them.
    ...talosLayers(files.filter(({ usual, flags }) => usual === TALOS && !('name' in flags))),
  ];
  return all.flatMap((each) => {
    if (!nodes.some((layers) => layers.includes(each))) return each;
    return nodes.filter(([first]) => first === each).map(merged);
  });
}

function rancherLayers(files: readonly Settings[]): readonly Layers[] {
  const mainFiles = files.filter(({ source }) => !DROP_IN.test(source));
  const dropIns = sort(files, ({ source }) => source).filter(({ source }) => DROP_IN.test(source));
  const folders = groups(dropIns, ({ source }) => source.replace(DROP_IN, ''));
  const nodes = folders.map(([path, own]) => ({ path, own, main: mainFileAt(path, mainFiles) }));
  // A file that belongs to none of these nodes stays a source of its own, since there may be nodes without drop-ins.
  const spare = mainFiles.filter((file) => !nodes.some(({ main }) => main.includes(file)));
  // A node without a main file shares the one above its folder, unless that is another node's renamed main file.
  const shareable = mainFiles.filter((file) => spare.includes(file) || basename(file.source) === 'config.yaml');
  const sharedAbove = (path: string): Layers =>
    soleGuess(shareable.filter(({ source }) => levelsUp(source, path) === 0));
  return [
    ...spare.map((file) => [file]),
    ...nodes.map(({ path, own, main }) => [...(main.length > 0 ? main : sharedAbove(path)), ...own]),
  ];
}

/** The file at `path`, or else a copy that is named after the same node, or else the only file that could be a renamed config.yaml. */
function mainFileAt(path: string, mainFiles: readonly Settings[]): Layers {
  const candidates = [
    mainFiles.filter(({ source }) => source === path),
    ifSingle(mainFiles.filter(({ source }) => isOfSameNode(source, path))),
    soleGuess(mainFiles.filter(({ source }) => join(dirname(source), 'config.yaml') === normalize(path))),
  ];
  return candidates.find(({ length }) => length > 0) ?? [];
}

const ifSingle = (files: Layers): Layers => (files.length === 1 ? files : []);

/** Like `ifSingle`, but ignores the files of servers without etcd, since a wrong guess would discard the drop-ins' flags. */
const soleGuess = (files: Layers): Layers => ifSingle(files.filter(({ role }) => role !== 'control-plane'));

/** The order of patches is unknown. One that contradicts another stays a source of its own, so that `import` reports the conflict. */
function talosLayers(files: readonly Settings[]): readonly Layers[] {
  const patches = files
    .filter(({ isPatch }) => isPatch)
    .filter((patch, i, all) => all.slice(0, i).every((earlier) => agree(earlier, patch)));
  const machines = files.filter(({ isPatch }) => !isPatch);
  return machines.length === 0 ? [patches] : machines.map((machine) => [machine, ...patches]);
}

function agree(one: Settings, other: Settings): boolean {
  return Object.entries(one.flags).every(([name, value]) => (other.flags[name] ?? value) === value);
}

function merged(layers: Layers): Settings {
  const base = layers.findLast(({ replacesFlags }) => replacesFlags) ?? layers[0]!;
  return {
    ...base,
    flags: Object.assign({}, ...layers.slice(layers.indexOf(base)).map(({ flags }) => flags)),
    role: layers.findLast(({ role }) => role !== undefined)?.role,
    mergedFrom: layers,
  };
}
