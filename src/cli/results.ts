import type { ReportOfCommand } from '../explain/report/document.js';
import type { Colors } from '../report/table.js';
import type { OutputFormat } from './arguments.js';
import { machineJson } from './manifest.js';
import { checkOutFolder, writeAll } from './out-files.js';
import type { FileContent } from './out-stream.js';
import { print, printStderr, printText, wantsColor } from './output.js';
import { ReportFile } from './report-file.js';

/** The same results as data, as CSV and as text for people. */
interface Results {
  readonly data: unknown;
  readonly csv?: () => string | Promise<string>;
  readonly text: (color: Colors) => string;
}

export async function printResults(format: OutputFormat, { data, csv, text }: Results): Promise<void> {
  if (format === 'json') {
    const { jsonPieces, toJson } = await import('../report/json.js');
    for (const piece of isList(data) ? jsonPieces(data) : [toJson(data)]) await print(piece);
  } else if (format === 'csv' && csv !== undefined) await print(await csv());
  else await printText(text((await import('../report/table.js')).colors(wantsColor())));
}

function isList(data: unknown): data is Iterable<unknown> {
  return typeof data === 'object' && data !== null && Symbol.iterator in data;
}

/** The folder that `--out` names, if it is given. */
export class OutFolder {
  readonly folder: string | undefined;
  private readonly startedMs = Date.now();

  private constructor(folder: string | undefined) {
    this.folder = folder;
  }

  /** @throws UsageError if it cannot be a folder; before any work is done */
  static async at(folder: string | undefined): Promise<OutFolder> {
    await checkOutFolder(folder);
    return new OutFolder(folder);
  }

  /** Writes `machine.json` before the work begins, so that an interrupted command can be found there. */
  async begin(): Promise<void> {
    if (this.folder === undefined) return;
    await writeAll(this.folder, { 'machine.json': machineJson(this.startedMs, { durationSec: undefined }) });
  }

  /**
   * Writes the files, and `machine.json` beside them; does nothing without `--out`.
   *
   * @param finish writes what has to come last, before the folder is reported as written
   */
  async write(files: Readonly<Record<string, FileContent>>, finish?: () => Promise<void> | undefined): Promise<void> {
    if (this.folder === undefined) return;
    await writeAll(this.folder, { ...files, 'machine.json': machineJson(this.startedMs) });
    await finish?.();
    printStderr(`written: ${this.folder}`);
  }
}

/** What a command has to show at its end. */
interface CommandResults extends Results {
  /** The files for `--out`; only made if there is a folder for them. Left out by an interrupted command. */
  readonly files?: () => Files | Promise<Files>;
  /** The page for `--report`; only made if it is wanted. */
  readonly report?: () => Promise<ReportOfCommand>;
}

type Files = Readonly<Record<string, FileContent>>;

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
  static async of(options: {
    readonly out?: string | undefined;
    readonly report?: string | undefined;
    readonly format: OutputFormat;
  }): Promise<Destination> {
    const out = await OutFolder.at(options.out);
    return new Destination(out, await ReportFile.at(options), options.format);
  }

  /** Writes the files and the report, and prints the results unless the report is printed. */
  async deliver({ files, report, ...results }: CommandResults): Promise<void> {
    if (this.out.folder !== undefined && files !== undefined) await this.out.write(await files());
    if (this.report !== undefined && report !== undefined) await this.report.write(await report());
    if (!this.report?.isPrinted) await printResults(this.format, results);
  }
}
