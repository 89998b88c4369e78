/*
 * Finds plug-in files in the values that a sweep tries, such as `{ balancer: ./sticky.js, proxy: true }`. cli/scenario-plug-ins.ts
 * loads them for the whole sweep, and settings.ts then replaces each file by the name that its plug-in declares.
 */

import { isMap, valueAt, withValueAt } from '../path.ts';

const AXES = ['sweep', 'axes'];

/** Matches the keys and paths whose value may be a plug-in. */
const NAMES_PLUG_IN = /(^|\.)(balancer|variant|name|kind|action|plug-ins)$/;

/** Whether a name ends like a JavaScript or TypeScript file. */
export function isPlugInFile(text: string): boolean {
  return /\.[cm]?[jt]s$/.test(text);
}

export function plugInFilesInAxes(data: unknown): readonly string[] {
  const files = new Set<string>();
  mapFiles(valueAt(data, AXES), '', (file) => {
    files.add(file);
    return file;
  });
  return [...files];
}

/** @param names the name of each plug-in, by its file as the scenario writes it */
export function withPlugInNames(data: unknown, names: Readonly<Record<string, string>>): unknown {
  const axes = valueAt(data, AXES);
  if (axes === undefined) return data;
  const changed = withValueAt(
    data,
    AXES,
    mapFiles(axes, '', (file) => names[file] ?? file),
  );
  return 'data' in changed ? changed.data : data;
}

/** Copies a value, with each plug-in file in it replaced. @param setting the key or path that has this value */
function mapFiles(value: unknown, setting: string, replace: (file: string) => string): unknown {
  if (typeof value === 'string') return NAMES_PLUG_IN.test(setting) && isPlugInFile(value) ? replace(value) : value;
  if (Array.isArray(value)) return value.map((each) => mapFiles(each, setting, replace));
  if (!isMap(value)) return value;
  return mapValues(value, (inner, key) => {
    // These keys hold values of the axis itself.
    if (key === 'cases' && isMap(inner)) return mapValues(inner, (content) => mapFiles(content, setting, replace));
    return mapFiles(inner, key === 'one-of' ? setting : key, replace);
  });
}

function mapValues(map: object, change: (value: unknown, key: string) => unknown): object {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value, key)]));
}
