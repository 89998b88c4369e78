/* A request's dialog, and the diagram of its messages, are about the request that the user chose. */

import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { linkTo, open, SMALL_RUN, startChromium } from './chromium.ts';

/** Moves the pointer upwards along the left edge of a chart, until it is over a dot. @returns the dot's tooltip */
async function pointAtLowestDot(page: Page, chart: Locator): Promise<string> {
  await chart.scrollIntoViewIfNeeded();
  const { x, y, height } = (await chart.boundingBox())!;
  for (let up = 1; up < height; up += 4) {
    await page.mouse.move(x + 2, y + height - up);
    const [tooltip] = await chart.locator('.found').allTextContents();
    if (tooltip !== undefined) return tooltip;
  }
  throw new Error('no dot was found');
}

async function titleAfterClick(page: Page): Promise<string> {
  await page.mouse.down();
  await page.mouse.up();
  return (await page.locator('dialog strong').allTextContents()).join().replaceAll('\u00a0', ' ');
}

/** `a write to m2: 152 ms` becomes `A write through m2 took 152 ms.` */
const titleFor = (tooltip: string): string =>
  tooltip.replaceAll('\u00a0', ' ').replace(/^a (.*) to (\w+): ([^,]*).*/, 'A $1 through $2 took $3.');

/** Its slowest request lasts over a thousand times as long as a message. */
const NEAR_CRASH = `name: near
cluster: { leader: m1 }
network: { members: { egress: { delay: 1ms } } }
workload: { kind: open-loop, operations: put, rate: 5/s }
faults: [{ at: 1s, action: crash, target: m1 }]
stop: { after: 20s }
`;

const latencyCharts = (page: Page) => page.getByRole('slider', { name: /^Request latency/ });

describe("a request's dialog", { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('closes when the user goes to another page', async () => {
    const { page } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await pointAtLowestDot(page, latencyCharts(page));
    expect(await titleAfterClick(page)).not.toBe('');
    await page.evaluate("location.hash = '#/lessons'");
    await page.locator('.verdict').waitFor({ state: 'detached' });
    expect(await page.locator('dialog[open]').count()).toBe(0);
  });

  test('opens from both charts of a comparison', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'whatever I change next' }).click();
    await page.getByRole('spinbutton', { name: /egress delay/ }).press('PageUp');
    await latencyCharts(page).nth(1).waitFor();
    const titles = new Set<string>();
    for (const chart of await latencyCharts(page).all()) {
      const title = titleFor(await pointAtLowestDot(page, chart));
      expect(await titleAfterClick(page)).toBe(title);
      titles.add(title);
      await page.keyboard.press('Escape');
      await page.locator('dialog').waitFor({ state: 'detached' });
    }
    expect([titles.size, troubles]).toEqual([2, []]);
  });

  test('leads to the messages of a slow request, from its first to its last', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: '#/ask/election', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'why?', exact: true }).click();
    await page.getByRole('button', { name: 'See its messages' }).click();
    const diagram = page.getByRole('img', { name: /^messages over time/ });
    await diagram.locator('.aside').first().waitFor({ state: 'attached' });
    expect(await diagram.locator('.request.caused').count()).toBe(1);

    // The other messages cover the time before the request too.
    const leftEdges = (selector: string): Promise<number[]> =>
      diagram.locator(selector).evaluateAll((ways) => ways.map((way) => way.getBoundingClientRect().left));
    const [requestPx] = await leftEdges('.request.caused');
    expect(Math.min(...(await leftEdges('.aside')))).toBeLessThan(requestPx!);
    expect(requestPx).toBeGreaterThan((await diagram.boundingBox())!.x);
    expect(troubles).toEqual([]);
  });

  test('leads to a diagram whose zoom buttons are free on a phone, and whose "−" zooms out', async () => {
    const viewport = { width: 390, height: 664 };
    const { page } = await open(browser, { hash: await linkTo(NEAR_CRASH), reducedMotion: 'reduce', viewport });
    await page.getByRole('button', { name: 'why?', exact: true }).click();
    await page.getByRole('button', { name: 'See its messages' }).click();
    const zoomOut = page.getByRole('button', { name: 'show a longer time' });
    const bar = (await page.locator('.time.card').boundingBox())!;
    expect((await page.locator('#cluster').boundingBox())!.y).toBeGreaterThanOrEqual(bar.y + bar.height);

    // The request and its response move closer together.
    const lengthPx = async (): Promise<number> => {
      const [request, answer] = await page.locator('.request.caused, .answer.caused').all();
      return Math.abs((await answer!.boundingBox())!.x - (await request!.boundingBox())!.x);
    };
    const before = await lengthPx();
    await zoomOut.click();
    expect(await lengthPx()).toBeLessThan(before);
  });
});
