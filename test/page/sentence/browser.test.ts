import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { unpackRun } from '../../../src/page/share/link.js';
import { open, SMALL_RUN, startChromium } from '../chromium.js';

describe('the sentence and the editor in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  const sentence = (page: Page) => page.locator('h1');
  const distance = (page: Page) => page.getByRole('spinbutton', { name: /one-way egress delay/ });
  const answer = async (page: Page) => String(await page.locator('.verdict .reason p').first().textContent());
  const says = (page: Page, text: string | RegExp) => sentence(page).filter({ hasText: text }).waitFor();

  test('a number is dragged, and the answer follows', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    const before = await answer(page);
    const box = (await distance(page).boundingBox())!;
    const y = box.y + box.height / 2;
    await page.mouse.move(box.x + 10, y);
    await page.mouse.down();
    for (let x = 0; x <= 80; x += 8) await page.mouse.move(box.x + 10 + x, y);
    await page.mouse.up();
    await says(page, '50\u00a0ms');
    await page.locator('.verdict').filter({ hasNotText: before }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('a number is typed, and changed with the arrow keys', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await distance(page).click();
    await page.keyboard.type('12');
    await page.keyboard.press('Enter');
    await says(page, '12\u00a0ms');
    await page.keyboard.press('ArrowUp');
    await says(page, '13\u00a0ms');
    expect(troubles).toEqual([]);
  });

  test('Ctrl+Z takes back the last change', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await distance(page).focus();
    await page.keyboard.press('ArrowUp');
    await says(page, '31\u00a0ms');
    await page.keyboard.press('Control+z');
    await says(page, '30\u00a0ms');
    expect(troubles).toEqual([]);
  });

  test('another balancer is chosen with the keyboard', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'round robin' }).focus();
    await page.keyboard.press('Enter');
    await page
      .getByRole('option', { name: /^by round robin each request goes to the next member/ })
      .and(page.locator(':focus'))
      .waitFor();
    for (let i = 0; i < 3; i++) await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await says(page, 'pick leader');
    expect(troubles).toEqual([]);
  });

  test('a failure is added and taken back', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'add …' }).click();
    await page.getByRole('option', { name: /^the leader hangs/ }).click();
    await says(page, 'the leader hangs');
    await page.getByRole('button', { name: 'without this' }).nth(1).click();
    await sentence(page).filter({ hasNotText: 'hangs' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('a run stays beside the next one, and the sentence says what differs', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'by pick leader' }).click();
    await says(page, /round robin \| pick leader/);
    await page.getByRole('button', { name: 'stop comparing' }).first().click();
    await sentence(page).filter({ hasNotText: '|' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('an edit changes both sides of an offered comparison, also after a reload', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'by pick leader' }).click();
    await page.waitForURL((url) => url.hash !== SMALL_RUN);
    for (const ms of [31, 32]) {
      const address = page.url();
      await distance(page).press('ArrowUp');
      await says(page, `${ms}\u00a0ms`);
      await page.waitForURL((url) => url.href !== address);
      const { text, pinned } = await unpackRun(page.url().split('#/run/')[1]!);
      expect(pinned).toBe(text.replace('pick-leader', 'round-robin'));
      expect(await answer(page)).not.toContain('egress.delay');
      await page.reload();
    }
    expect(troubles).toEqual([]);
  });

  test('a run that the user pinned stays, and the result names what differs', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'whatever I change next' }).click();
    await distance(page).press('ArrowUp');
    await page.getByRole('button', { name: 'without this' }).click();
    await page
      .locator('.verdict', { hasText: /egress.delay \(31ms instead of 30ms\) and faults \(none instead/ })
      .waitFor();
    expect(troubles).toEqual([]);
  });

  test('a mistake in the text is shown in its place, and mended', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'YAML' }).click();
    const line = page.locator('.cm-line', { hasText: 'balancer: round-robin' });
    await line.click();
    await page.keyboard.press('End');
    await page.keyboard.type('x');
    await line.locator('.diagnostic', { hasText: 'did you mean round-robin?' }).waitFor();
    await page.locator('h1[inert]').waitFor();
    for (let i = 0; i < 'round-robinx'.length; i++) await page.keyboard.press('Backspace');
    await page.keyboard.type('random');
    await says(page, 'by random choice');
    // And back: what the sentence changes stands in the text.
    await distance(page).focus();
    await page.keyboard.press('ArrowUp');
    await page.locator('.cm-line', { hasText: 'delay: 31ms' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('axe finds nothing serious, with a menu and the editor open', async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'YAML' }).click();
    await page.locator('.cm-content').waitFor();
    await page.getByRole('button', { name: 'round robin' }).click();
    await page.evaluate(axe.source);
    const found = await page.evaluate(async () => {
      const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run('h1, .card:has(.cm-editor)');
      return violations
        .filter(({ impact }) => impact === 'serious' || impact === 'critical')
        .map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 200)).join('; ')}`);
    });
    expect(found).toEqual([]);
  });
});
