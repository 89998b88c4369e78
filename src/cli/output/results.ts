/*
 * Delivers a command's results: to stdout in the chosen `--format`, to the folder of `--out`, and to the HTML file of
 * `--report`.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ReportOfCommand } from '../../explain/report/document.ts';
import type { Colors } from '../../report/table.ts';
import type { OutputFormat } from '../arguments.ts';
import { machineJson } from './manifest.ts';
import { checkOutFolder } from './out-files.ts';
import type { Copies } from './out-folder/copies-folder.ts';
import type { Replacement, ResultFiles } from './out-folder/replace-results.ts';
import { print, printStderr, printText, styleOf } from './output.ts';
import { ReportFile } from './report-file.ts';

/** The same results as data, as CSV and as text for people. */
interface Results {
  readonly data: unknown;
  readonly csv?: () => string | Promise<string>;
  readonly text: (color: Colors) => string;
}

export async function printResults(format: OutputFormat, { data, csv, text }: Results): Promise<void> {
  if (format === 'json') {
    const { jsonPieces, toJson } = await import('../../report/json.ts');
    for (const piece of isList(data) ? jsonPieces(data) : [toJson(data)]) await print(piece);
  } else if (format === 'csv' && csv !== undefined) await print(await csv());
  else await printText(text(styleOf()));
}

function isList(data: unknown): data is Iterable<unknown> {
  return typeof data === 'object' && data !== null && Symbol.iterator in data;
}

/** `--out`, and the options with which a command writes single files, perhaps into the same folder. */
type OutOptions = { readonly [Name in 'out' | 'report' | 'junit' | 'openmetrics' | 'tla']?: string | undefined };

/** The folder that `--out` names, if it is given. */
export class OutFolder {
  readonly folder: string | undefined;
  /** The copies of plug-ins that go into the folder with the results. */
  copies: Copies | undefined = undefined;
  private readonly options: OutOptions;
  private readonly replacement: Replacement;
  private readonly startedMs = Date.now();

  private constructor(options: OutOptions, replacement: Replacement) {
    this.folder = options.out;
    this.options = options;
    this.replacement = replacement;
  }

  /**
   * @param replacement says which earlier results in the folder the new ones replace
   * @throws UsageError if it cannot be a folder; before any work is done
   */
  static async at(options: OutOptions, replacement: Replacement): Promise<OutFolder> {
    await checkOutFolder(options.out);
    // A sweep's journal saves its work even if the results cannot be replaced, so a sweep may start while they are still open.
    if (options.out !== undefined && !replacement.accumulates && replacement.owner !== 'sweep') {
      await (await import('./out-folder/held-files.ts')).checkResultsNotHeld(options.out, replacement.owner);
    }
    return new OutFolder(options, replacement);
  }

  /**
   * Writes the files, and `machine.json` beside them; does nothing without `--out`.
   *
   * @param more details of the replacement that were not yet known when the command began
   * @param machine further fields of `machine.json`
   */
  async write(
    files: ResultFiles,
    more: Partial<Replacement> = {},
    machine: Record<string, unknown> = {},
  ): Promise<void> {
    const { folder, startedMs } = this;
    if (folder === undefined) return;
    const { texts = new Map<string, string>(), originals = [] } = this.copies ?? {};
    const subfolder =
      this.copies && (await (await import('./out-folder/copies-folder.ts')).freeCopiesFolder(folder, this.copies));
    const copies = Object.fromEntries([...texts].map(([name, text]) => [`${subfolder}/${name}`, text]));
    const given = { ...this.replacement, ...more };
    const replacement = { ...given, inputs: [...(given.inputs ?? []), ...originals] };
    const all = { ...files, ...copies, 'machine.json': machineJson(startedMs, machine) };
    const hadResults = existsSync(join(folder, 'manifest.json'));
    await (await import('./out-folder/replace-results.ts')).replaceResults(folder, all, replacement);
    // A file that a plug-in imports may be private.
    if (texts.size > 0) printStderr(`copied to ${join(folder, subfolder!)}: ${[...texts.keys()].join(', ')}`);
    printStderr(`written: ${folder}`);
    if (!hadResults || replacement.accumulates) return;

    // The folder held earlier results. Name the leftover files, which could be mistaken for a part of the new results.
    const { inputs, drafts = [], retained = [] } = replacement;
    const { report, junit, openmetrics, tla } = this.options;
    const own = [...Object.keys(all), ...drafts, ...retained].map((name) => join(folder, name));
    const paths = [...own, ...inputs, report, junit, openmetrics, tla].filter((path) => path !== undefined);
    (await import('./out-folder/other-files.ts')).mentionOtherFiles(folder, { paths, sinceMs: startedMs });
  }
}

/** What a command has to show at its end. */
interface CommandResults extends Results {
  /** The files for `--out`; only made if there is a folder for them. Left out by an interrupted command. */
  readonly files?: () => ResultFiles | Promise<ResultFiles>;
  /** The page for `--report`; only made if it is wanted. */
  readonly report?: () => Promise<ReportOfCommand>;
}

/** Where a command's results go: what `--out`, `--report` and `--format` say. */
export class Destination {
  readonly out: OutFolder;
  /** Undefined without the option. */
  readonly report: ReportFile | undefined;
  private readonly format: OutputFormat;

  private constructor(out: OutFolder, report: ReportFile | undefined, format: OutputFormat) {
    this.out = out;
    this.report = report;
    this.format = format;
  }

  /** @throws UsageError if something cannot be written; before any work is done */
  static async of(
    options: OutOptions & { readonly format: OutputFormat },
    replacement: Replacement,
  ): Promise<Destination> {
    const out = await OutFolder.at(options, replacement);
    return new Destination(out, await ReportFile.at(options), options.format);
  }

  /** Writes the files and the report, and prints the results unless the report is printed. */
  async deliver({ files, report, ...results }: CommandResults): Promise<void> {
    if (this.out.folder !== undefined && files !== undefined) await this.out.write(await files());
    if (this.report !== undefined && report !== undefined) await this.report.write(await report());
    if (!this.report?.isPrinted) await printResults(this.format, results);
  }
}
