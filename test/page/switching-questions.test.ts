/* The page never shows one scenario with the result of another, and never compares the runs of two questions. */

import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LESSONS } from '../../src/page/lessons/index.ts';
import { open, SMALL_RUN, startChromium } from './chromium.ts';

/**
 * Records every headline in `headlines`. While `stalled` is set, a simulation whose scenario contains that text never ends.
 * `hasStalled` is set once such a simulation has started.
 */
const OBSERVE = `
  globalThis.headlines = new Set();
  const record = () => document.querySelectorAll('.answer strong').forEach((each) => headlines.add(each.textContent));
  record();
  new MutationObserver(record).observe(document.body, { subtree: true, childList: true, characterData: true });
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (job) {
    if (globalThis.stalled && job.record && job.text.includes(stalled)) globalThis.hasStalled = true;
    else postMessage.call(this, job);
  };
  0`;

const PICK_LEADER = 'Is pick leader faster than round robin?';
const FIRST_ANSWER = expect.stringContaining('takes over');

const headlinesOf = (page: Page): Promise<string[]> => page.evaluate('[...headlines]');
const answerOf = (page: Page) => page.getByRole('region', { name: 'The answer' });
const resultsOf = (page: Page) => answerOf(page).or(page.locator('#cluster, .time'));
const currentAnswerOf = (page: Page) => answerOf(page).and(page.locator(':not(.old)'));

describe('switching to another question in the playground', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  async function ask(question: string, stalled = ''): Promise<Page> {
    const { page } = await open(browser, { reducedMotion: 'reduce' });
    await page.evaluate(`globalThis.stalled = '${stalled}'; ${OBSERVE}`);
    await page.getByRole('link', { name: question }).click();
    return page;
  }

  async function askAndStop(question: string, scenarioName: string): Promise<Page> {
    const page = await ask(question, `name: ${scenarioName}`);
    await page.waitForFunction(() => 'hasStalled' in globalThis);
    await page.getByRole('button', { name: 'Stop', exact: true }).click();
    await page.getByText('stopped before its end').waitFor();
    await page.evaluate("stalled = ''");
    return page;
  }

  async function editNumber(page: Page): Promise<void> {
    await page.getByRole('heading', { level: 1 }).getByRole('spinbutton').last().press('ArrowUp');
    await currentAnswerOf(page).waitFor();
  }

  test('states no result between the old answer and the new one', { tags: 'slow' }, async () => {
    const page = await ask(PICK_LEADER);
    await answerOf(page).getByText(/^Yes/).waitFor();
    expect(await headlinesOf(page)).toEqual([FIRST_ANSWER, 'Comparing…', expect.stringMatching(/^Yes/)]);
  });

  test('shows no comparison if stopped between the two runs, and resumes after an edit', { tags: 'slow' }, async () => {
    const page = await askAndStop(PICK_LEADER, 'leader-only');
    expect(await headlinesOf(page)).toEqual([FIRST_ANSWER]);
    expect(await resultsOf(page).count()).toBe(0);
    await editNumber(page);
    await answerOf(page).getByText(/^Yes/).waitFor();
    expect(await headlinesOf(page)).toEqual([FIRST_ANSWER, 'Comparing…', expect.stringMatching(/^Yes/)]);
  });

  test('shows no result while the new question runs, and saves that question under its own name', async () => {
    const page = await ask(PICK_LEADER, 'name: leader-only');
    await page.waitForFunction(() => 'hasStalled' in globalThis);
    expect(await resultsOf(page).count()).toBe(0);
    await page.getByRole('button', { name: 'Share' }).click();
    expect(await page.getByRole('button', { name: 'As a PNG' }).count()).toBe(0);
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as an interactive report' }).click();
    expect((await download).suggestedFilename()).toBe('leader-only.html');
  });

  test('saves both runs of a comparison as static text', { tags: 'slow' }, async () => {
    const page = await ask(PICK_LEADER);
    await answerOf(page).getByText(/^Yes/).waitFor();
    await page.getByRole('button', { name: 'Share' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as an interactive report' }).click();
    const html = readFileSync(await (await download).path(), 'utf8');
    const text = await page.evaluate<string>(
      `new DOMParser().parseFromString(${JSON.stringify(html)}, 'text/html').querySelector('#report').textContent`,
    );
    expect(text).toMatch(/Yes, it saves.*routed by pick leader.*routed by round robin/s);
  });

  test('drops the earlier result if the run of an edit is stopped, and can run the edit again', async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await page.evaluate(`globalThis.stalled = 'name: small'; ${OBSERVE}`);
    await page.getByRole('heading', { level: 1 }).getByRole('spinbutton').last().press('ArrowUp');
    await page.getByRole('button', { name: 'Stop', exact: true }).click();
    await page.getByText('stopped before its end').waitFor();
    expect(await resultsOf(page).count()).toBe(0);
    await page.evaluate("stalled = ''");
    await page.getByRole('button', { name: 'Run it again' }).click();
    await currentAnswerOf(page).waitFor();
    expect(troubles).toEqual([]);
  });

  test('keeps the choices for an embed while an edit runs', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'Share' }).click();
    await page.getByText('Embed in a wiki').click();
    await page.getByLabel('Theme').selectOption('dark');
    await editNumber(page);
    expect(await page.getByLabel('Theme').inputValue()).toBe('dark');
  });

  test('saves a stopped question with its own scenario after a lesson that replays a schedule', {
    tags: 'slow',
  }, async () => {
    const { name } = LESSONS.find((lesson) => 'schedule' in lesson)!;
    const { page } = await open(browser, { hash: `#/lessons/${name}/1`, reducedMotion: 'reduce' });
    await page.evaluate(`globalThis.stalled = 'name: election'; ${OBSERVE}; location.hash = '#/ask/election'`);
    await page.getByRole('button', { name: 'Stop', exact: true }).click();
    await page.getByRole('button', { name: 'Share' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as an interactive report' }).click();
    expect((await download).suggestedFilename()).toBe('election.html');
    expect(await page.getByRole('button', { name: 'As a PNG' }).count()).toBe(0);
  });

  test('does not show the old metrics as "before" after Stop and an edit', { tags: 'slow' }, async () => {
    const page = await askAndStop('How long does an election take?', 'election');
    await editNumber(page);
    expect(await answerOf(page).textContent()).not.toContain('before:');
  });
});
