import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { open, startChromium } from './chromium.ts';

describe("the playground's summary", { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('adds a range and an alternative from background runs, without shifting the layout', {
    tags: 'slow',
  }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/hello' });
    const below = page.getByRole('list', { name: 'What happens' });
    const before = await below.boundingBox();
    await page.getByText(/in \w+ runs$/).waitFor();
    expect(await below.boundingBox()).toEqual(before);
    await page.getByRole('button', { name: 'pick leader' }).click();
    await page.getByText('A request takes 32 ms.').waitFor();
    expect(troubles).toEqual([]);
  });

  test('explains the slowest request, and plays it in the cluster view', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/leader-crash' });
    await page.getByRole('button', { name: 'why?', exact: true }).click();
    const dialog = page.getByRole('dialog', { name: 'A write through m3 failed after 7 s.' });
    await dialog.getByRole('rowheader', { name: 'the proposal from m3 to m1 was lost' }).waitFor();
    await dialog.locator('.faults').getByText("m1's crash").waitFor();
    // Playback continues from there, so the event is highlighted only briefly.
    await Promise.all([
      page.locator('[aria-current=time]').getByText('m1, the leader, is killed.').waitFor(),
      dialog.getByRole('button', { name: 'Watch it' }).click(),
    ]);
    await dialog.waitFor({ state: 'hidden' });
    expect(troubles).toEqual([]);
  });

  test('draws no invalid shapes while it is hidden, as in a collapsed iframe', async () => {
    const { page } = await open(browser, { hash: '#/ask/election' });
    await page.locator('rect.failed').first().waitFor();
    const widths = await page.evaluate<number[]>(`new Promise((done) => {
      document.querySelector('main').style.display = 'none';
      const widths = () => [...document.querySelectorAll('rect')].map((rect) => parseFloat(rect.getAttribute('width')));
      requestAnimationFrame(() => requestAnimationFrame(() => done(widths())));
    })`);
    expect(Math.min(...widths)).toBeGreaterThanOrEqual(0);
  });

  test('explains why the leader changed', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/scenario/leader-crash' });
    const why = page.getByRole('button', { name: 'Why does m2 lead?' });
    // The run opens before the leader is killed.
    await page.keyboard.press('Shift+ArrowRight');
    for (let i = 0; i < 100 && !(await why.isVisible()); i++) await page.keyboard.press('ArrowRight');
    await why.click();
    await page.getByRole('dialog', { name: /^m2 was elected after it heard nothing from m1/ }).waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    expect(troubles).toEqual([]);
  });
});
