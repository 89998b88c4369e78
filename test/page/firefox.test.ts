/*
 * The playground's main path in Firefox. All other tests of the page use Chromium, through Playwright. This one uses Puppeteer, since
 * Playwright needs a newer Firefox than Debian's, or a patched one.
 */

import { pathToFileURL } from 'node:url';
import { launch, type Page } from 'puppeteer-core';
import { expect, onTestFinished, test } from 'vitest';
import { pathOf } from '../../scripts/optional-programs.ts';
import { STEP_DEADLINE_MS } from '../set-up/deadlines.ts';
import { PLAYGROUND } from './chromium.ts';
import { recorded } from './recorded.ts';

const TEXT = '{ name: mine, cluster: { members: 5 }, workload: { kind: sequential, operations: put, count: 20 } }';
const POLLING = { timeout: STEP_DEADLINE_MS };

const textAt = (page: Page, selector: string) =>
  page.evaluate(`document.querySelector(${JSON.stringify(selector)})?.textContent ?? ''`).then(String);

test('Firefox opens the page, keeps an edit, sweeps, and opens the link', { tags: 'firefox' }, async () => {
  const defaultViewport = { width: 1440, height: 1000 };
  const browser = await launch({ browser: 'firefox', executablePath: pathOf('firefox')!, defaultViewport, ...POLLING });
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(STEP_DEADLINE_MS);
  const troubles: unknown[] = [];
  page.on('pageerror', (error) => troubles.push(error));
  const answer = () => textAt(page, '.verdict strong');
  const press = (name: string) => page.locator(`::-p-xpath(//button[normalize-space()="${name}"])`).click();

  await page.goto(String(pathToFileURL(PLAYGROUND)));
  await expect.poll(answer, POLLING).toMatch(/takes over after/);

  // Edit the YAML. The result is that of Node.
  const meanMs = recorded(TEXT).result.metrics['put_latency_mean']!.value;
  const expected = new RegExp(`^A write takes ${Number(meanMs.toPrecision(2))}\\sms`);
  await press('YAML');
  await page.locator('[aria-label="the scenario as YAML"]').click();
  await page.keyboard.down('Control');
  await page.keyboard.press('a');
  await page.keyboard.up('Control');
  await page.keyboard.press('Backspace');
  await page.keyboard.type(TEXT);
  await expect.poll(answer, POLLING).toMatch(expected);
  await page.reload();
  await expect.poll(answer, POLLING).toMatch(expected);

  // Sweep, and open the address in another tab.
  const summaryOf = (tab: Page) => textAt(tab, '[aria-label=Sweep] [role=status] strong');
  await press('Sweep');
  await press('Run');
  await expect.poll(() => summaryOf(page), POLLING).toMatch(/pick.leader/i);
  await expect.poll(() => page.evaluate('location.hash'), POLLING).toMatch(/^#\/run\/[\w-]+$/);
  const [summary, address] = [await summaryOf(page), String(await page.evaluate('location.href'))];
  const other = await browser.newPage();
  await other.goto(address);
  await expect.poll(() => summaryOf(other), POLLING).toBe(summary);
  expect(troubles).toEqual([]);
});
