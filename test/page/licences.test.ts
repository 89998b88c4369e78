import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { emptyFolder, invoke } from '../cli/invoke.ts';
import { STEP_DEADLINE_MS } from '../set-up/deadlines.ts';
import { open, SMALL_RUN, startChromium } from './chromium.ts';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

describe('the licences dialog', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser.close());

  /** Opens the font's licence from the footer, then closes the dialog. */
  async function expectReachable(page: Page, whileOpen = async (): Promise<void> => {}): Promise<void> {
    const dialog = page.getByRole('dialog', { name: 'Licences' });
    expect(await dialog.isVisible()).toBe(false);
    await page.locator('footer').getByRole('button', { name: 'Licences' }).click();
    await dialog.locator('summary', { hasText: '/inter ' }).click();
    expect(await dialog.getByText('SIL OPEN FONT LICENSE').isVisible()).toBe(true);
    await whileOpen();
    await dialog.getByRole('button', { name: 'Close' }).click();
    expect(await dialog.isVisible()).toBe(false);
  }

  test('opens from the playground, fits a phone and has no accessibility violations', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN, viewport: { width: 390, height: 844 } });
    await expectReachable(page, async () => {
      expect(await page.locator('#licences').evaluate((each) => each.scrollWidth - each.clientWidth)).toBe(0);
      await page.evaluate(AXE);
      expect(await page.evaluate(`axe.run('#licences, body > footer').then((result) => result.violations)`)).toEqual(
        [],
      );
    });
  });

  test('opens from an embed', { tags: 'slow' }, async () => {
    await expectReachable((await open(browser, { hash: '#/embed/requests/leader-dies' })).page);
  });

  test.each([true, false])('opens from a report (JavaScript enabled: %s)', async (javaScriptEnabled) => {
    const file = join(emptyFolder(), 'report.html');
    await invoke('run', 'hello', '--set', 'workload.count=5', '--report', file);
    const page = await browser.newPage({ javaScriptEnabled });
    onTestFinished(() => page.close());
    page.setDefaultTimeout(STEP_DEADLINE_MS);
    await page.goto(pathToFileURL(file).href);
    await expectReachable(page);
  });

  test('opens from a report that was saved in the playground', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'Share' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as an interactive report' }).click();
    const file = join(emptyFolder(), 'saved.html');
    await (await download).saveAs(file);
    await expectReachable((await open(browser, { file })).page);
  });
});
