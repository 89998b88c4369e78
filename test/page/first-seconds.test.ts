import type { Browser, Locator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { election } from '../../src/page/lessons/election.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { open, startChromium } from './chromium.ts';

const PHONE = { width: 390, height: 844 };
const QUESTION = QUESTIONS[0]!.text;
const SENTENCE = /control plane starts.*the leader crashes/;

async function boxOf(element: Locator): Promise<{ readonly top: number; readonly bottom: number }> {
  const { y, height } = (await element.boundingBox())!;
  return { top: y, bottom: y + height };
}

describe('the first screen', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test.each([
    ['the playground', '', [QUESTION, SENTENCE]],
    ['a story', '#/story/ask/leader-dies', [QUESTION, SENTENCE, 'Leave']],
    ['an embed with a 1.0.0 URL', '#/piece/requests/leader-dies', [QUESTION, SENTENCE, 'Open in etcdsim']],
    ['a lesson', '#/lessons/election/1', [election.title, election.summary]],
    ['the story of a lesson', '#/story/lessons/election/1', [election.title, election.summary, 'Leave']],
  ])('%s describes the scenario above the loading notice', async (_, hash, texts) => {
    const { page, troubles } = await open(browser, { hash, viewport: PHONE, isStalled: true });
    const notice = await boxOf(page.getByText('takes a while'));
    for (const text of texts) {
      const shown = page.getByText(text).filter({ visible: true });
      expect([text, await shown.count()]).toEqual([text, 1]);
      expect((await boxOf(shown)).bottom).toBeLessThanOrEqual(notice.top);
    }
    expect(troubles).toEqual([]);
  });

  test('"More" stays on the same line as the first question', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { isStalled: true });
    for (let width = 880; width <= 1440; width += 40) {
      await page.setViewportSize({ width, height: 720 });
      const first = await boxOf(page.getByRole('link', { name: QUESTION }));
      expect([width, (await boxOf(page.locator('summary', { hasText: 'More' }))).top]).toEqual([width, first.top]);
    }
  });

  test("on a phone, the cluster is visible without scrolling, and a fault's × is aligned with its text", {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { viewport: PHONE, isMobile: true, hasTouch: true });
    expect((await boxOf(page.getByRole('button', { name: /^m1:/ }))).bottom).toBeLessThan(PHONE.height);
    const word = await boxOf(page.getByRole('button', { name: 'crashes' }));
    const removal = await boxOf(page.getByRole('button', { name: 'without this' }));
    expect(Math.abs(removal.top + removal.bottom - word.top - word.bottom) / 2).toBeLessThan(4);
  });

  test('an embed labels its shaded bands and its slowest request', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: '#/embed/requests/leader-dies', viewport: PHONE });
    const names = await page.getByRole('list', { name: 'legend' }).getByRole('listitem').allInnerTexts();
    expect(names).toEqual(['fault active', 'no leader']);
    await page.getByText(/^max \d/).waitFor();
  });
});
