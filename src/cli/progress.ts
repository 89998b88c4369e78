import { cleanText } from '../report/clean-text.ts';
import { printStderr } from './output/output.ts';

/** A progress bar on stderr, if that is a terminal. */
export interface ProgressBar {
  update(done: number, total: number): void;
  /** Prints a message above the bar, and also where there is no bar. */
  printStderr(text: string): void;
  /** Prints an interim result above the bar. Without a terminal, or if the work ends at once, it is left out. */
  preview(text: string): void;
  /** Shows an interim result in the line of the bar, until the next result replaces it or the work ends. */
  showLatest(text: string): void;
  stop(): void;
}

const WITHOUT_BAR: ProgressBar = { update() {}, printStderr, preview() {}, showLatest() {}, stop() {} };

/** Interim results are held back for this long, since the final ones may be there by then. */
const PREVIEW_DELAY_MS = 500;

/** Shows a progress bar while the work goes on. */
export async function withProgress<Result>(
  what: string,
  work: (progress: ProgressBar) => Promise<Result>,
): Promise<Result> {
  const progress = await startProgress(what);
  return work(progress).finally(progress.stop);
}

/** @param what the unit: `runs` */
export async function startProgress(what: string): Promise<ProgressBar> {
  if (process.stderr.isTTY !== true) return WITHOUT_BAR;
  const { SingleBar, Format } = (await import('cli-progress')).default;
  const startedMs = Date.now();
  let latest = '';
  const bar = new SingleBar({
    format(options, { progress, value, total }) {
      // The bar's own clock restarts after each message.
      const elapsed = Format.TimeFormat(Math.round((Date.now() - startedMs) / 1000), options, 1);
      if (latest !== '') return `${value}/${total}, ${elapsed}  ${latest}`;
      return `${Format.BarFormat(progress, options)} ${value}/${total} ${what}, ${elapsed}`;
    },
    stream: process.stderr,
    // An interrupted process could not show the cursor again.
    hideCursor: false,
    clearOnComplete: true,
    barCompleteChar: '#',
    barIncompleteChar: '.',
    barsize: 30,
  });
  let shown: { readonly done: number; readonly total: number } | undefined;
  let isStopped = false;
  const printAbove = (text: string): void => {
    if (isStopped) return;
    bar.stop();
    printStderr(text);
    if (shown !== undefined) bar.start(shown.total, shown.done);
  };
  let heldBack: string[] | undefined = [];
  setTimeout(() => {
    heldBack?.forEach(printAbove);
    heldBack = undefined;
  }, PREVIEW_DELAY_MS).unref();
  return {
    update(done, total) {
      if (isStopped) return;
      if (shown === undefined) bar.start(total, done);
      shown = { done, total };
      bar.setTotal(total);
      bar.update(done);
    },
    printStderr: printAbove,
    preview(text) {
      if (heldBack === undefined) printAbove(text);
      else heldBack.push(text);
    },
    showLatest(text) {
      latest = cleanText(text).replace(/\s+/g, ' ');
      if (shown !== undefined && !isStopped) bar.render();
    },
    stop() {
      isStopped = true;
      bar.stop();
    },
  };
}
