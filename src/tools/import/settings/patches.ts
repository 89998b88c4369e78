/*
 * Merges a distribution's main configuration file with the files that amend it, so that each node counts as one source.
 *
 * K3s and RKE2 read config.yaml, and then the *drop-ins* in config.yaml.d/ in alphabetical order. Source: their manuals.
 * A Talos *patch* does not say which machines it was applied to. It is assumed to amend the machine files of its own node, or all
 * machine files if its node has none. nodes.ts decides which files belong to a node.
 */

import { sort } from 'd3-array';
import type { Settings } from '../parsed-input.ts';
import { levelsOf, type Nodes, nodePathFor } from './nodes.ts';
import { DROP_IN } from './paths.ts';
import { RANCHER, TALOS } from './start.ts';

/** A main file and the files that amend it, in the order in which they apply. */
type Layers = readonly Settings[];

/** Replaces the files of each node with their merged settings, and keeps all other sources. */
export function withPatches(nodes: Nodes): Nodes {
  const ofTalos = talosLayers(nodes);
  const patched = [...nodes].map(([node, own]): [string, readonly Settings[]] => {
    const all = [rancherLayers(node, nodes), ...ofTalos];
    const sources = own.flatMap((each) => {
      const layers = all.find((some) => some.includes(each));
      if (layers === undefined) return each;
      // A main file with drop-ins may be shared, so the result takes the place of the first drop-in.
      return each === (layers.find(isDropIn) ?? layers[0]) ? merged(layers) : [];
    });
    return [node, sources];
  });
  return new Map(patched);
}

const isRancherFile = ({ form, usual }: Settings): boolean => form === 'file' && usual === RANCHER;
const isDropIn = (file: Settings): boolean => isRancherFile(file) && DROP_IN.test(file.source);

/** A node's drop-ins, after the file that is named like them, or else after the nearest file that is the only one in its folder. */
function rancherLayers(node: string, nodes: Nodes): Layers {
  const dropIns = sort(nodes.get(node)!.filter(isDropIn), ({ source }) => source);
  if (dropIns.length === 0) return [];
  const levels = levelsOf(node, nodes).map((all) => all.filter((each) => isRancherFile(each) && !isDropIn(each)));
  const nodePath = nodePathFor([...nodes.values()].flat());
  const named = levels[0]!.filter(({ source }) => nodePath(source) === nodePath(dropIns[0]!.source));
  // The file of a server without etcd is never a guess, since a wrong guess would discard the drop-ins' flags.
  const guesses = levels.map((all) => all.filter(({ role }) => role !== 'control-plane'));
  return [...([named, ...guesses].find(({ length }) => length === 1) ?? []), ...dropIns];
}

/**
 * Each machine file with its patches, whose order is unknown. A patch that contradicts another patch, or a machine file in
 * another folder, is not applied, so that `import` reports the conflict.
 */
function talosLayers(nodes: Nodes): readonly Layers[] {
  // A file that names a member must not get the settings of the others, or pass its own on to them.
  const files = [...nodes]
    .flatMap(([node, own]) => own.map((file) => ({ node, file })))
    .filter(({ file }) => file.usual === TALOS && !('name' in file.flags));
  const machines = files.filter(({ file }) => !file.isPatch);
  return (machines.length > 0 ? machines : files.slice(0, 1)).map((machine) => {
    const layers = [machine.file];
    for (const { node, file } of files.filter((each) => each.file.isPatch && each !== machine)) {
      const isOwn = machine.node.startsWith(node);
      if (!isOwn && machines.some((other) => other.node === node)) continue;
      if (layers.every((layer) => (isOwn && !layer.isPatch) || agree(layer, file))) layers.push(file);
    }
    return layers;
  });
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
