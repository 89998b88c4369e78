/* Nothing that is typed into the playground is lost, and an error in it can be read where it occurs. */

import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { STEP_DEADLINE_MS } from '../set-up/deadlines.ts';
import { copied, linkTo, open, SMALL_RUN, startChromium } from './chromium.ts';

const FAULT = '  - { at: 2s, action: pause, target: m2, for: 1s }\n';
const TYPO = '  - { at: 3s, action: restrat, target: m1 }';

const FORBID_STORAGE = `for (const name of ['sessionStorage', 'localStorage'])
  Object.defineProperty(window, name, { get() { throw new DOMException('forbidden', 'SecurityError'); } });`;

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const follow = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).click();
const says = (page: Page, text: string) => page.locator('h1', { hasText: text }).waitFor();
const errorNote = (page: Page) => page.locator('.sentence').getByText('The YAML has an error');

async function openEditor(page: Page): Promise<void> {
  await page.locator('h1').waitFor();
  if (!(await page.locator('.cm-content').isVisible())) await press(page, 'YAML');
}

async function append(page: Page, text: string): Promise<void> {
  await openEditor(page);
  await page.locator('.cm-content').press('Control+End');
  await page.keyboard.insertText(text);
}

async function editorText(page: Page): Promise<string> {
  await page.locator('.verdict').waitFor();
  await openEditor(page);
  return page.evaluate<string>(`[...document.querySelectorAll('.cm-line')].map((line) => {
    const copy = line.cloneNode(true);
    copy.querySelector('.diagnostic')?.remove();
    return copy.textContent;
  }).join('\\n')`);
}

async function saved(page: Page, button: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, button)]);
  const file = `${await download.path()}-${download.suggestedFilename()}`;
  await download.saveAs(file);
  return file;
}

let browser: Browser;

describe('text that is typed into the playground', { tags: 'chromium' }, () => {
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test.for([
    { what: 'the opening page', hash: '' },
    { what: 'a link', hash: SMALL_RUN },
  ])('survives an immediate reload of $what, with its error', { tags: 'slow' }, async ({ hash }) => {
    const { page, troubles } = await open(browser, { hash });
    await append(page, FAULT + TYPO);
    await page.reload();
    expect(await editorText(page)).toContain(FAULT + TYPO);
    await errorNote(page).waitFor();
    expect(troubles).toEqual([]);
  });

  test('survives a lesson, a reload there, and the way back', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await append(page, FAULT + TYPO);
    await follow(page, 'Lessons');
    await page.getByRole('link', { name: /^1 An election/ }).click();
    await page.reload();
    await follow(page, 'Playground');
    await says(page, '20 writes');
    expect(await editorText(page)).toContain(FAULT + TYPO);
    expect(troubles).toEqual([]);
  });

  test('is left behind by another question, and found again with the back button', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await append(page, TYPO);
    await follow(page, 'How long does an election take?');
    await page.getByText(/^The election takes/).waitFor();
    expect(await editorText(page)).not.toContain(TYPO);
    await page.goBack();
    await says(page, '20 writes');
    expect(await editorText(page)).toContain(TYPO);
  });

  test('survives a reload of a saved report', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await press(page, 'Share');
    const report = await open(browser, { file: await saved(page, 'Save as an interactive report') });
    await append(report.page, FAULT + TYPO);
    await report.page.reload();
    expect(await editorText(report.page)).toContain(FAULT + TYPO);
    expect(report.troubles).toEqual([]);
  });

  test('follows the back and forward buttons in a saved report', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await press(page, 'Share');
    const report = await open(browser, { file: await saved(page, 'Save as an interactive report') });
    await append(report.page, FAULT);
    await says(report.page, 'm2 hangs');
    await report.page.goBack();
    await report.page.locator('h1', { hasText: 'm2 hangs' }).waitFor({ state: 'detached' });
    await report.page.goForward();
    await says(report.page, 'm2 hangs');
    expect(await editorText(report.page)).toContain(FAULT.trimEnd());
  });

  test('is kept if the editor is closed before the text has been run', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await openEditor(page);
    // No timer fires from here on, so the pause after typing never ends.
    await page.evaluate('globalThis.setTimeout = () => 0; 0');
    await append(page, FAULT);
    await press(page, 'Close');
    expect(await editorText(page)).toContain(FAULT);
    await says(page, 'm2 hangs');
  });

  test('is one change for undo and redo, separate from a change in the sentence', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByRole('spinbutton', { name: 'number of members' }).press('ArrowUp');
    await append(page, FAULT);
    await says(page, 'm2 hangs');
    await press(page, 'Close');
    const stateAfter = async (keys: string): Promise<readonly boolean[]> => {
      await page.keyboard.press(keys);
      const sentence = (await page.locator('h1').textContent())!;
      return [sentence.includes('4 members'), sentence.includes('m2 hangs')];
    };
    expect(await stateAfter('Control+z')).toEqual([true, false]);
    expect(await stateAfter('Control+z')).toEqual([false, false]);
    expect(await stateAfter('Control+Shift+z')).toEqual([true, false]);
    expect(await stateAfter('Control+y')).toEqual([true, true]);
    expect(troubles).toEqual([]);
  });

  test('can be undone in the editor after the editor was closed', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await append(page, TYPO);
    await errorNote(page).waitFor();
    await press(page, 'Close');
    await openEditor(page);
    await page.locator('.cm-content').press('Control+z');
    expect(await editorText(page)).not.toContain(TYPO);
  });

  test('gains no blank line if the scenario has CRLF line ends', async () => {
    const lines = [
      'name: crlf',
      'cluster:',
      '  members: 3',
      'workload: { kind: sequential, operations: put, count: 5 }',
      '',
    ];
    const { page, troubles } = await open(browser, { hash: await linkTo(lines.join('\r\n')) });
    expect(await editorText(page)).toBe(lines.join('\n'));
    await page.getByRole('spinbutton', { name: 'number of members' }).press('ArrowUp');
    await says(page, '4 members');
    expect(await editorText(page)).toBe(lines.join('\n').replace('members: 3', 'members: 4'));
    expect(troubles).toEqual([]);
  });

  test('belongs to its tab, and does not change what a link opens', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    const link = page.url();
    const other = await page.context().newPage();
    await append(page, `${TYPO} # first`);
    await other.goto(link);
    expect(await editorText(other)).not.toContain(TYPO);
    await append(other, `${TYPO} # second`);
    for (const tab of [page, other]) await tab.reload();
    expect(await editorText(page)).toMatch(/m1 \} # first$/);
    expect(await editorText(other)).toMatch(/m1 \} # second$/);

    await page.goto(link);
    await errorNote(page).waitFor({ state: 'detached' });
    expect(await editorText(page)).not.toContain(TYPO);
  });

  test('survives a visit to the lessons where storage is forbidden, and the browser asks before a reload', {
    tags: 'slow',
  }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.addInitScript(FORBID_STORAGE);
    await page.reload();
    await append(page, TYPO);
    await follow(page, 'Lessons');
    await follow(page, 'Playground');
    await says(page, '20 writes');
    expect(await editorText(page)).toContain(TYPO);
    const asked = page.waitForEvent('dialog');
    await page.evaluate('setTimeout(() => location.reload()); 0');
    const dialog = await asked;
    expect(dialog.type()).toBe('beforeunload');
    await dialog.dismiss();
    expect(troubles).toEqual([]);
  });

  test('is saved from Share as it was typed, with a note on what needs valid YAML', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await append(page, TYPO);
    await press(page, 'Share');
    expect(await readFile(await saved(page, 'Save small.yaml'), 'utf8')).toContain(TYPO);
    expect(await page.locator('.share').textContent()).toMatch(/error in line 9\.\s+Links, reports/);
  });

  test('as a question in Share survives a reload', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await press(page, 'Share');
    await page.getByLabel('Your own question').fill('Is <b>this</b> kept?');
    await copied(page, 'Copy a link for this computer');
    await page.reload();
    await page.locator('.verdict').waitFor();
    expect(await page.locator('p.question').allTextContents()).toEqual(['Is <b>this</b> kept?']);
  });

  test('shows the whole message for an error in its last line, with the suggestion before the list of names', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { viewport: { width: 1280, height: 800 } });
    await append(page, TYPO);
    const message = page.locator('.diagnostic');
    expect(await message.textContent()).toMatch(
      /^faults\[1\]\.action: no fault "restrat"; did you mean restart\?.*pause/,
    );
    const hiddenPx = async (): Promise<number> => {
      const [inner, outer] = [(await message.boundingBox())!, (await page.locator('.editor').boundingBox())!];
      return inner.y + inner.height - Math.min(800, outer.y + outer.height);
    };
    await expect.poll(hiddenPx, { timeout: STEP_DEADLINE_MS }).toBeLessThanOrEqual(1);
  });

  test('names both the missing key and the misspelt key', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await append(page, '  - { at: 3s, acton: restart, target: m1 }');
    const message = await page.locator('.diagnostic').textContent();
    expect(message).toContain('faults[1].action: missing');
    expect(message).toContain('unknown key "acton"; did you mean action?');
  });

  test("disables a member's menu while it has an error, and the menu leads to the error", {
    tags: 'slow',
  }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await append(page, TYPO);
    await errorNote(page).waitFor();
    await press(page, 'Close');
    await page.locator('#cluster').getByRole('button', { name: /^m2/ }).click();
    const menu = page.getByRole('dialog', { name: 'change m2' });
    expect(await menu.getByRole('button', { name: 'Kill it' }).isDisabled()).toBe(true);
    expect(await menu.textContent()).toContain('The YAML has an error in line 9.');
    await menu.getByRole('button', { name: 'Show the error' }).click();
    await page.locator('.cm-focused .cm-activeLine', { hasText: 'restrat' }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('as a number in the sentence is applied as typed, or refused with the reason', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    const type = async (label: RegExp, text: string): Promise<string> => {
      await page.getByRole('spinbutton', { name: label }).focus();
      // The first character opens the field.
      await page.keyboard.press(text[0]!);
      await page.locator('h1 input:focus').waitFor();
      await page.keyboard.type(text.slice(1));
      await page.keyboard.press('Enter');
      const refusal = (await page.getByRole('alert').allTextContents()).join();
      await page.keyboard.press('Escape');
      return refusal.replaceAll('\u00a0', ' ');
    };
    const before = await page.locator('h1').textContent();
    expect(await type(/egress delay/, '7,5')).toBe('Write decimals with a point, as in 7.5.');
    expect(await type(/number of members/, '4.5')).toBe('Expected a whole number, found "4.5".');
    expect(await type(/number of members/, '0')).toMatch(/^The scenario would have an error: cluster.members/);
    expect(await page.locator('h1').textContent()).toBe(before);
    expect(await type(/egress delay/, '1s')).toBe('');
    await says(page, 'have 1\u00a0s');
    // The first digit equals the present value, and must not be overwritten by the next.
    expect(await type(/egress delay/, '1.5')).toBe('');
    await says(page, 'have 1.5\u00a0s');
    expect(troubles).toEqual([]);
  });
});
