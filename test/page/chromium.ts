import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { pathOf } from '../../scripts/optional-programs.ts';
import { packRun } from '../../src/page/share/link.ts';
import { STEP_DEADLINE_MS } from '../set-up/deadlines.ts';
import { checkTagFor } from '../set-up/program-tags.ts';

const QUIET = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export const PLAYGROUND = fileURLToPath(new URL('../../dist/playground/index.html', import.meta.url));

/** Starts Chromium. The caller closes it. */
export function startChromium(): Promise<Browser> {
  checkTagFor('chromium');
  return chromium.launch({ executablePath: pathOf('chromium')!, args: QUIET });
}

/** The hash of a link to a scenario. */
export async function linkTo(text: string, atS = 0): Promise<string> {
  return `#/run/${await packRun({ text, atS, version: '0.0.1' })}`;
}

/** Resembles the opening scenario, but has few requests, because the playground repeats each run up to twenty times in the background. */
export const SMALL_RUN = await linkTo(`name: small
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 30ms } } }
client:
  balancer: round-robin
workload: { kind: sequential, operations: put, count: 20 }
faults:
  - { at: 1s, action: crash, target: leader }
`);

export interface OpenedPage {
  readonly page: Page;
  /** The page's script errors and network requests. There should be none. */
  readonly troubles: readonly string[];
}

interface OpenOptions {
  readonly file?: string;
  readonly hash?: string;
  /** Whether no simulation ever ends, as on a very slow computer. `open` then does not wait for a run. */
  readonly isStalled?: boolean;
}

/** Opens a local file, as a double click would, and waits until a run is visible. Closes the page when the test ends. */
export async function open(
  browser: Browser,
  { file = PLAYGROUND, hash = '', isStalled = false, ...options }: BrowserContextOptions & OpenOptions = {},
): Promise<OpenedPage> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 1000 }, ...options });
  // A page that stays open keeps playing its run, which slows down the next test.
  onTestFinished(() => context.close());
  context.setDefaultTimeout(STEP_DEADLINE_MS);
  const page = await context.newPage();
  const troubles: string[] = [];
  page.on('pageerror', (error) => troubles.push(String(error)));
  page.on('request', (request) => {
    if (!/^(file|data|blob):/.test(request.url())) troubles.push(`asks for ${request.url()}`);
  });
  if (isStalled) await page.addInitScript('Worker.prototype.postMessage = () => {}');
  await page.goto(`${pathToFileURL(file)}${hash}`);
  if (!isStalled) await page.locator('[data-ready]').waitFor({ state: 'attached' });
  return { page, troubles };
}

/** Presses a button as on a plain http address, where there is no `navigator.clipboard`. @returns what it copies */
export async function copied(page: Page, button: string): Promise<string> {
  await page.evaluate(`
    Object.defineProperty(navigator, 'clipboard', { value: undefined, configurable: true });
    globalThis.copied = new Promise((done) => addEventListener('copy', (event) => done(event.clipboardData.getData('text/plain'))));
    0`);
  await page.getByRole('button', { name: button }).click();
  return page.evaluate<string>('copied');
}
