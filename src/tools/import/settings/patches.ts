/*
 * Merges a distribution's main configuration file with the files that amend it, so that each node counts as one source.
 *
 * K3s and RKE2 read config.yaml, and then the *drop-ins* in config.yaml.d/ in alphabetical order. Source: their manuals.
 * A Talos *patch* does not say which machines it was applied to, so it is assumed to amend every machine file.
 */

import { dirname, relative } from 'node:path';
import { groups, sort } from 'd3-array';
import type { Settings } from '../parsed-input.js';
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

/** What the path of a drop-in adds to that of its main file. */
const DROP_IN = /(?<=config\.yaml)\.d[\\/][^\\/]+\.ya?ml$/i;

function rancherLayers(files: readonly Settings[]): readonly Layers[] {
  const mainFiles = files.filter(({ source }) => !DROP_IN.test(source));
  const dropIns = sort(files, ({ source }) => source).filter(({ source }) => DROP_IN.test(source));
  const folders = groups(dropIns, ({ source }) => source.replace(DROP_IN, ''));
  // If there is only one main file, it may have any name, and it belongs to all drop-ins below its folder.
  const standsFor = (source: string, path: string): boolean =>
    mainFiles.length === 1 ? !relative(dirname(source), path).startsWith('..') : source === path;
  return folders.map(([path, own]) => [...mainFiles.filter(({ source }) => standsFor(source, path)), ...own]);
}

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
