import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { election } from '../../src/page/lessons/election.ts';
import { stepsOf } from '../../src/page/lessons/lesson.ts';
import { open, startChromium } from './chromium.ts';

/** All accessibility violations that axe finds, in both themes. */
async function faults(page: Page): Promise<string[]> {
  const found: string[] = [];
  await page.evaluate(axe.source);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate(() =>
      (globalThis as unknown as { axe: typeof axe }).axe.run({
        rules: { 'label-content-name-mismatch': { enabled: true } },
      }),
    );
    found.push(...violations.map(({ id, nodes }) => `${colorScheme}, ${id}: ${nodes[0]!.html.slice(0, 160)}`));
  }
  return found;
}

const sees = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator('main').getByText(text).first().waitFor();

describe('the teaching features', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test.each(['#/lessons/elektion/2', '#/story/lessons/elektion/2', '#/puzzles/elektion'])(
    'the mistyped address %s gets a notice above the list of lessons',
    async (hash) => {
      const { page } = await open(browser, { hash });
      expect(await page.getByRole('alert').textContent()).toMatch(/has no (lesson|puzzle) called "elektion"/);
    },
  );

  test("a lesson's text gives way when the reader changes its run, and returns with the next step", async () => {
    const { page } = await open(browser, { hash: '#/lessons/election/1', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: /^m3:/ }).click();
    await page.getByRole('dialog', { name: 'change m3' }).getByRole('button').first().click();
    await sees(page, 'You have changed the run');
    await page.locator('nav a.main').click();
    await page.getByText('You have changed the run').waitFor({ state: 'detached' });
  });

  test('a run and a lesson can be presented as slides with PageDown and PageUp', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { viewport: { width: 1024, height: 768 }, reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'Full screen', exact: true }).click();
    await sees(page, 'Its heartbeats keep the rings');
    await page.keyboard.press('PageDown');
    await sees(page, /m1.*killed/);
    expect(await page.evaluate('document.fullscreenElement !== null')).toBe(true);
    await page.evaluate('document.exitFullscreen()');
    // The playground resumes at the time that the story had reached.
    await sees(page, 'at 20.00 s');

    await page.getByRole('link', { name: /Raft as a story/ }).click();
    const steps = stepsOf(election).length;
    for (let step = 1; step < steps; step++) {
      await sees(page, `${step} of ${steps}`);
      for (const box of await Promise.all(
        ['[data-stage]', '.sentence'].map((part) => page.locator(part).boundingBox()),
      )) {
        expect([box!.y >= 0, box!.y + box!.height <= 768]).toEqual([true, true]);
      }
      await page.keyboard.press('PageDown');
    }
    await sees(page, 'The answer: The new leader');
    await page.keyboard.press('PageUp');
    await sees(page, 'Who leads then?');
    expect(await faults(page)).toEqual([]);
    await page.keyboard.press('1');
    await sees(page, 'You guessed: m1 again');
    await page.keyboard.press('PageDown');
    await sees(page, 'A split vote');
    expect(page.url()).toContain('#/story/lessons/split-vote/1');
    // No key press is lost, even if they arrive faster than the page can draw.
    await page.evaluate(`(async () => {
      for (let i = 0; i < 3; i++) await document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'PageDown', bubbles: true }));
    })()`);
    await sees(page, 'This is a split vote');
    expect(troubles).toEqual([]);
  });

  test.each([1280, 390])(
    'the cluster view does not reveal the answer before the first guess, at %i px',
    async (width) => {
      const { page } = await open(browser, {
        hash: '#/lessons/election/4',
        viewport: { width, height: 720 },
        reducedMotion: 'reduce',
      });
      const stage = page.locator('[data-stage]');
      await sees(page, 'Now m1 dies');
      expect(await stage.textContent()).not.toMatch(/term|\d\.\d s/);
      await page.keyboard.press('Enter');
      await sees(page, 'will run out first?');
      expect(await stage.textContent()).not.toMatch(/term|\d\.\d s/);
      expect(await stage.locator('[data-ring]').count()).toBe(0);
      for (const within of [stage, page.getByRole('group', { name: 'your guess' })]) {
        const [m2, m3] = await Promise.all(
          [/^m2/, /^m3/].map((name) => within.getByRole('button', { name }).boundingBox()),
        );
        expect(m2!.x).toBeLessThan(m3!.x);
      }
      await page.keyboard.press('3');
      await sees(page, /(You guessed|You are right): m3/);
      expect(await stage.locator('[data-ring]').count()).toBe(2);
    },
  );

  test('the zone puzzle draws an empty zone, and aligns its rows of buttons', async () => {
    const { page } = await open(browser, { hash: '#/puzzles/lost-zone' });
    expect(await page.locator('.zone text').allTextContents()).toEqual(['a', 'b', 'c']);
    const firsts = await page.getByRole('radio', { name: '0' }).all();
    const lefts = await Promise.all(firsts.map(async (radio) => (await radio.boundingBox())!.x));
    expect(lefts).toEqual([lefts[0], lefts[0], lefts[0]]);
  });

  test('a reader can find a lesson, make a guess and solve a puzzle with the keyboard', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/lessons', reducedMotion: 'reduce' });
    await page.getByRole('searchbox').pressSequentially('quorum');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    for (const words of [
      'keeps the data of Kubernetes',
      'little squares',
      'only two answers',
      'fills its square',
      'Why three?',
    ]) {
      await sees(page, words);
      await page.keyboard.press('Enter');
    }
    await sees(page, 'Five members, two die.');
    expect(await page.locator('main').textContent()).not.toContain('killed');
    await page.keyboard.press('1');
    await sees(page, 'You are right: Yes');
    await page.keyboard.press('Enter');
    // Kill the member in the cluster view, instead of with the lesson's button.
    await sees(page, 'A third member dies');
    await page.getByRole('button', { name: /^m2:/ }).press('Enter');
    await page.getByRole('button', { name: 'Kill it' }).press('Enter');
    await sees(page, 'Two of five are not a quorum');
    expect(await faults(page)).toEqual([]);

    await page.evaluate("location.hash = '#/puzzles/stop-writes'");
    for (const name of ['m1', 'm2']) await page.getByRole('checkbox', { name }).press('Space');
    await page.getByRole('button', { name: 'Run it' }).press('Enter');
    await sees(page, 'Writes work again after');
    await page.getByRole('button', { name: /^m6:/ }).press('Enter');
    await page.getByRole('button', { name: 'Run it' }).press('Enter');
    await sees(page, 'Solved.');
    expect(await faults(page)).toEqual([]);
    await page.evaluate("location.hash = '#/lessons'");
    await page.getByRole('listitem').filter({ hasText: 'Stop all writes' }).getByText('Solved').waitFor();
    expect(troubles).toEqual([]);
  });
});
