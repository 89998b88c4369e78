import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { emptyFolder } from '../cli/invoke.ts';
import { copied, open, PLAYGROUND, startChromium } from './chromium.ts';

const QUESTION = 'Does <b>anybody</b> notice?';

async function saved(page: Page, button: string): Promise<string> {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: button }).click(),
  ]);
  const file = join(emptyFolder(), download.suggestedFilename());
  await download.saveAs(file);
  return file;
}

/** Records the replications that the page sends to its workers: `0` is the visible run, and the others run in the background. */
async function noteOrders(page: Page): Promise<() => Promise<number[]>> {
  await page.evaluate(`{
    const post = Worker.prototype.postMessage;
    globalThis.orders = [];
    Worker.prototype.postMessage = function (order) { orders.push(order.replication); post.call(this, order); };
  }`);
  return () => page.evaluate<number[]>('orders.splice(0)');
}

const distance = (within: Pick<Locator, 'getByRole'>): Locator =>
  within.getByRole('spinbutton', { name: /one-way egress delay/ });

describe('sharing in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('a link and a saved report both preserve the question, comparison and playback time', async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/hello', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'by pick leader' }).click();
    await page.locator('.verdict strong', { hasText: 'saves' }).waitFor();
    await page.getByRole('slider', { name: 'time', exact: true }).press('PageUp');
    const moment = String(
      await page
        .locator('#cluster')
        .getByText(/^at [\d.]+ s$/)
        .textContent(),
    );
    await page.getByRole('button', { name: 'Share' }).click();
    await page.getByText('a link would work only here').waitFor();
    await page.getByRole('button', { name: 'Save as an interactive report' }).and(page.locator(':focus')).waitFor();
    await page.getByLabel('Your own question').fill(QUESTION);
    await page.getByLabel('Hide the answer').check();
    const file = await saved(page, 'Save as an interactive report');

    await page.getByText('How to get links that work elsewhere').click();
    await page.getByLabel('Its URL there').fill('https://example.org/sim/');
    await page.keyboard.press('Tab');
    const link = new URL(await copied(page, 'Copy a link to this run'));
    expect(link.href).toMatch(/^https:\/\/example\.org\/sim\/#\/run\/2/);
    await page.getByText(/\d\spairs/).waitFor();
    const picture = await readFile(await saved(page, 'As a PNG'));
    expect([picture.toString('latin1', 1, 4), picture.readUInt32BE(16)]).toEqual(['PNG', 2400]);
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(picture.equals(await readFile(await saved(page, 'As a PNG')))).toBe(true);

    for (const where of [{ file }, { hash: link.hash }]) {
      const reader = await open(browser, where);
      await reader.page.getByText(QUESTION).waitFor();
      await reader.page.locator('h1', { hasText: 'round robin | pick leader' }).waitFor();
      expect(await reader.page.locator('.verdict, #cluster').count()).toBe(0);
      await reader.page.getByRole('button', { name: 'Show the answer' }).click();
      await reader.page.locator('.verdict strong', { hasText: 'saves' }).waitFor();
      await reader.page.getByText(moment, { exact: true }).waitFor();
      expect(reader.troubles).toEqual([]);
    }
    expect(troubles).toEqual([]);
  });

  test('an embed works in a sandboxed iframe, and explains errors in its URL', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/hello' });
    await page.getByRole('button', { name: 'Share' }).click();
    await page.getByText('Embed in a wiki').click();
    await page.getByLabel('Theme').selectOption('dark');
    const code = await copied(page, 'Copy the code');
    const wiki = join(emptyFolder(), 'wiki.html');
    await writeFile(wiki, code.replace('<iframe', '<iframe sandbox="allow-scripts allow-same-origin"'));
    await page.goto(String(pathToFileURL(wiki)));
    const embed = page.frameLocator('iframe');
    const before = String(await embed.locator('strong').textContent());
    expect(await embed.getByRole('spinbutton').count()).toBe(1);
    await distance(embed).press('PageUp');
    await embed.locator('strong').filter({ hasNotText: before }).waitFor();
    await embed
      .locator('[data-theme=dark]')
      .getByRole('slider', { name: /^Request latency/ })
      .waitFor();

    for (const [address, words] of [
      ['cluster/election', 'The election takes'],
      ['cluster/election?drag=speed', /only workload\.count.*distance/],
      ['pie/election', /cannot show "pie".*requests/],
      ['cluster/nobody', 'No question or scenario is called "nobody"'],
      ['cluster/2abc', 'This link is damaged'],
    ] as const) {
      await page.goto(`${pathToFileURL(PLAYGROUND)}#/embed/${address}`);
      await page.getByText(words).waitFor();
    }
    expect(troubles).toEqual([]);
  });

  test('returning to an earlier setting reuses its twenty cached runs', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/hello' });
    const range = page.getByText(/in twenty runs$/);
    const first = await range.textContent();
    const orders = await noteOrders(page);
    await distance(page).press('PageUp');
    await range.filter({ hasNotText: first! }).waitFor();
    expect((await orders()).length).toBeGreaterThanOrEqual(20);
    await distance(page).press('PageDown');
    await page.getByText(first!).waitFor();
    expect(await orders()).toEqual([]);

    // Select the comparison before the run with 11 ms can finish.
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.evaluate(`(async () => {
      document.querySelector('[aria-label*="one-way egress delay"]').dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowUp' }));
      await Promise.resolve();
      [...document.querySelectorAll('[role=option]')].find((each) => each.textContent.includes('pick leader')).click();
    })()`);
    await page.locator('.verdict strong', { hasText: 'saves' }).waitFor();
    expect(await page.locator('h1 .instead').allTextContents()).toEqual(['round robin | ']);
    expect(troubles).toEqual([]);
  });
});
