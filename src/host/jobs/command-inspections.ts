/*
 * Remembers what is known about each plug-in file for the length of one command.
 *
 * An *inspection* loads plug-in files in a new thread, which takes most of a second. Several steps of a command ask about the same file.
 * The library remembers nothing, since a program may change a file between two calls.
 */

import type { Inspection } from '../plug-ins/load.ts';

let inspectionsByPath: Map<string, Inspection> | undefined;

/** The inspections of single files that the running command has made, by absolute path. Outside a command, a new map. */
export function commandInspections(): Map<string, Inspection> {
  return inspectionsByPath ?? new Map();
}

/** Runs a command, during which each plug-in file is inspected only once. */
export async function withCommandInspections(command: () => Promise<unknown>): Promise<void> {
  inspectionsByPath = new Map();
  try {
    await command();
  } finally {
    inspectionsByPath = undefined;
  }
}
