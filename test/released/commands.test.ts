// @module-tag long
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { inShell, typed } from '../cli/invoke.js';
import { commandsIn, filesIn, projectOf, releasesWith } from './released.js';
import { type Format, shapeOf } from './shape.js';

/*
 * Commands from users' scripts for earlier releases. They must still run, and print every field that a program could read then.
 */

/**
 * Where one output cannot serve both releases, the later format wins, and docs/reference/compatibility.md says what to change: columns have short
 * names with units, options are lists with their types. Workloads of plug-ins are named like others now. A single run
 * has no interval. An error has a row only if it happened, and a build knows its commit only where git is installed.
 */
const REPLACED = [
  /sweep\.csv: \[.*\]\.(network\.members\.egress\.delay|client\.balancer): /,
  /(balancers|faults)\.json: \[.*\]\.options\./,
  /schema\.json\.gz: \.workload\.(name|options|watchers\.balancer\.name)$/,
  /json: \[.*\]\.(ciLow|ciHigh): number$/,
  /csv: \[errors: [^\]]*\]\./,
  /machine\.json: commit: string$/,
  // etcd refuses this replacement during a rolling restart, and a refused operation has no duration.
  /maintenance\.csv: \[operation_time_replace-member_m5\]/,
];

describe.each(releasesWith('commands.sh'))('commands from release %s still work', (release) => {
  const project = projectOf(release);
  afterAll(() => rmSync(project, { recursive: true, force: true }));
  const printed = [...filesIn(release, 'printed'), ...filesIn(release, 'stored/sweep')];
  const before = new Map(printed.map((file) => [file, contentOf(join(project, file))]));

  for (const command of commandsIn(release, 'commands.sh')) {
    test(command, { tags: programsFor(command) }, async () => {
      for (const file of made(command, printed)) rmSync(join(project, file));
      const { exitCode, stderr } = await (needsShell(command)
        ? inShell(command, { cwd: project })
        : typed(command, project));
      expect(exitCode, stderr).toBe(0);
      const missing = made(command, printed).flatMap((file) => {
        if (!existsSync(join(project, file))) return [file];
        const format = /\.(json|csv|om)\b/.exec(file)?.[1] as Format | undefined;
        if (format === undefined) return [];
        const now = shapeOf(contentOf(join(project, file)), format);
        return [...shapeOf(before.get(file)!, format)]
          .filter((line) => !now.has(line))
          .map((line) => `${file}: ${line}`);
      });
      expect(missing.filter((line) => !REPLACED.some((replaced) => replaced.test(line)))).toEqual([]);
    });
  }
});

function needsShell(command: string): boolean {
  return !command.startsWith('etcdsim ') || command.includes(' | ');
}

/** The optional programs that a command needs. */
function programsFor(command: string): string[] {
  return [...(needsShell(command) ? ['bash'] : []), ...(command.includes('--model xgboost') ? ['xgboost'] : [])];
}

/** The stored files that a command writes: the file after `>`, or all files in its output folder. */
function made(command: string, printed: readonly string[]): readonly string[] {
  const targets = command.split(' ').filter((word) => /^(printed|stored)\//.test(word));
  const files = printed.filter((file) => targets.some((target) => file === target || file.startsWith(`${target}/`)));
  // A resumed sweep needs cells.jsonl as its input.
  return command.includes('--resume') ? files.filter((file) => !file.endsWith('cells.jsonl')) : files;
}

function contentOf(file: string): string {
  const bytes = readFileSync(file);
  return (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8');
}
