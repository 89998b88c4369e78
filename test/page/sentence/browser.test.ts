import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { unpackRun } from '../../../src/page/share/link.ts';
import { open, SMALL_RUN, startChromium } from '../chromium.ts';

describe('editing a scenario in the playground', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  const sentence = (page: Page) => page.locator('h1');
  const distance = (page: Page) => page.getByRole('spinbutton', { name: /one-way egress delay/ });
  const answer = async (page: Page) => String(await page.locator('.verdict .reason p').first().textContent());
  /** Until a change has been run, the address only names its draft. */
  const hasDraft = (url: URL): boolean => url.hash.includes('/draft-');
  const says = (page: Page, text: string | RegExp) => sentence(page).filter({ hasText: text }).waitFor();

  test('dragging a number updates the summary', { tags: 'slow' }, async () => {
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

  test('a number can be typed, or changed with an arrow key', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await distance(page).click();
    await page.keyboard.type('12');
    await page.keyboard.press('Enter');
    await says(page, '12\u00a0ms');
    await page.keyboard.press('ArrowUp');
    await says(page, '13\u00a0ms');
    expect(troubles).toEqual([]);
  });

  test('Ctrl+Z undoes the last change', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await distance(page).focus();
    await page.keyboard.press('ArrowUp');
    await says(page, '31\u00a0ms');
    await page.keyboard.press('Control+z');
    await says(page, '30\u00a0ms');
    expect(troubles).toEqual([]);
  });

  test('a balancer can be selected with the keyboard', { tags: 'slow' }, async () => {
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

  test('a fault can be added and removed', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'add …' }).click();
    await page.getByRole('option', { name: /^the leader hangs/ }).click();
    await says(page, 'the leader hangs');
    await page.getByRole('button', { name: 'without this' }).nth(1).click();
    await sentence(page).filter({ hasNotText: 'hangs' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('the sentence shows both balancers while they are being compared', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'by pick leader' }).click();
    await says(page, /round robin \| pick leader/);
    await page.getByRole('button', { name: 'stop comparing' }).first().click();
    await sentence(page).filter({ hasNotText: '|' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('an edit changes both sides of a suggested comparison, even after a reload', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'by pick leader' }).click();
    await page.waitForURL((url) => url.hash !== SMALL_RUN && !hasDraft(url));
    for (const ms of [31, 32]) {
      const address = page.url();
      await distance(page).press('ArrowUp');
      await says(page, `${ms}\u00a0ms`);
      await page.waitForURL((url) => url.href !== address && !hasDraft(url));
      const { text, pinned } = await unpackRun(page.url().split('#/run/')[1]!);
      expect(pinned).toBe(text.replace('pick-leader', 'round-robin'));
      expect(await answer(page)).not.toContain('egress.delay');
      await page.reload();
    }
    expect(troubles).toEqual([]);
  });

  test('the summary lists the settings that differ from the pinned run', { tags: 'slow' }, async () => {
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

  test('an error in the YAML is shown on its line and can be corrected', { tags: 'slow' }, async () => {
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
    // In the other direction, a change to the sentence appears in the YAML.
    await distance(page).focus();
    await page.keyboard.press('ArrowUp');
    await page.locator('.cm-line', { hasText: 'delay: 31ms' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('an open menu and the editor have no serious accessibility violations', { tags: 'slow' }, async () => {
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
