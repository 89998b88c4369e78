import { readFileSync } from 'node:fs';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { linkTo, open, SMALL_RUN, startChromium } from '../chromium.ts';

const chart = (page: Page, title: string): Locator => page.getByRole('slider', { name: new RegExp(`^${title}\\.`) });

async function nowOf(page: Page): Promise<number> {
  return Number(await chart(page, 'Leader').last().getAttribute('aria-valuenow'));
}

/** Counts how often a chart is drawn, from now on. */
async function countDrawings(page: Page): Promise<() => Promise<number>> {
  await page.evaluate(`
    globalThis.drawings = 0;
    const observer = new MutationObserver((changes) => {
      for (const { addedNodes } of changes) {
        for (const node of addedNodes) drawings += Number(node instanceof SVGSVGElement);
      }
    });
    for (const host of document.querySelectorAll('.drawing')) observer.observe(host, { childList: true, subtree: true });
  `);
  return () => page.evaluate('drawings');
}

describe('charts in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('label more than 0 on the axis of failed requests', async () => {
    const text = `name: one-failure
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 20/s, count: 200, timeout: 1s }
faults: [{ at: 1s, action: pause, target: m3, for: 1400ms }]`;
    const { page } = await open(browser, { hash: await linkTo(text) });
    const plot = page.locator('.plot', { has: chart(page, 'Failed requests per second') });
    await expect.poll(() => plot.locator('[aria-label="y-axis tick label"] text').count()).toBe(2);
  });

  test('describe the request under the pointer, and seek to the time that is clicked', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser);
    const dots = chart(page, 'Request latency');
    const box = (await dots.boundingBox())!;
    // The lower band of dots is dense enough for the pointer to hit one.
    const names = page.getByText(/^(a|an) .+ to m\d: [\d.]+ m?s$/);
    for (let y = box.height - 2; y > 0 && (await names.count()) === 0; y -= 5) {
      await page.mouse.move(box.x + box.width * 0.4, box.y + y);
    }
    expect(await names.count()).toBe(1);
    await page.mouse.down();
    await page.mouse.up();
    await page.getByRole('dialog').waitFor();
    await page.keyboard.press('Escape');

    const leader = chart(page, 'Leader');
    const { width, height } = (await leader.boundingBox())!;
    const endSec = Number(await leader.getAttribute('aria-valuemax'));
    await leader.click({ position: { x: width / 4, y: height / 2 } });
    expect(await nowOf(page)).toBeCloseTo(endSec / 4, 0);
    await leader.press('PageUp');
    expect(await nowOf(page)).toBeCloseTo(endSec * 0.3, 0);
    expect(troubles).toEqual([]);
  });

  test('show two compared runs with the same time axis', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: SMALL_RUN });
    await page.getByText('compare with …').click();
    await page.getByRole('option').first().click();
    await chart(page, 'Request latency').nth(1).waitFor();
    const ends = () =>
      chart(page, 'Request latency').evaluateAll((layers) =>
        layers.map((layer) => layer.getAttribute('aria-valuemax')),
      );
    expect(new Set(await ends()).size).toBe(1);
    await page.getByRole('button', { name: 'stop comparing' }).click();
    expect(await chart(page, 'Request latency').count()).toBe(1);
    expect(troubles).toEqual([]);
  });

  test('are saved as self-contained SVG and PNG files, even if names contain HTML', { tags: 'slow' }, async () => {
    const text = `name: "<script>alert(1)</script>"
workload: { kind: sequential, operations: put, count: 30 }
cluster: { members: [{ name: "m<b>1" }, { name: m2 }, { name: m3 }] }
stop: { after: 10s }
`;
    const { page, troubles } = await open(browser, { hash: await linkTo(text) });
    const save = async (menu: string, format: string): Promise<Buffer> => {
      await page.getByLabel(`Save as a picture: ${menu}`).click();
      const download = page.waitForEvent('download');
      await page
        .getByRole('button', { name: `Save as ${format}` })
        .locator('visible=true')
        .click();
      return readFileSync(await (await download).path());
    };
    const svg = (await save('these charts', 'SVG')).toString();
    expect(svg).not.toMatch(/var\(--|<script|<b>/);
    const parsed = `new DOMParser().parseFromString(${JSON.stringify(svg)}, 'image/svg+xml')`;
    expect(await page.evaluate(`${parsed}.querySelectorAll('parsererror').length`)).toBe(0);
    expect(await page.evaluate(`${parsed}.querySelectorAll('path').length`)).toBeGreaterThanOrEqual(3);

    const png = await save('Request latency', 'PNG');
    expect(png.subarray(1, 4).toString()).toBe('PNG');
    const { width, colors } = await page.evaluate<{ width: number; colors: number }>(`(async () => {
      const image = new Image();
      image.src = 'data:image/png;base64,${png.toString('base64')}';
      await image.decode();
      const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
      context.drawImage(image, 0, 0);
      const { data } = context.getImageData(0, 0, image.width, image.height);
      return { width: image.width, colors: new Set(new Uint32Array(data.buffer)).size };
    })()`);
    expect(width).toBeGreaterThanOrEqual(1280);
    expect(colors).toBeGreaterThan(50);
    expect(troubles).toEqual([]);
  });

  test('are not redrawn while the user scrubs through a run of 300,000 requests', { tags: 'slow' }, async () => {
    const text = `name: large
workload: { kind: open-loop, operations: sget, rate: 20000/s, count: 300000 }
stop: { after: 1m }
`;
    const { page, troubles } = await open(browser, { hash: await linkTo(text) });
    const requests = chart(page, 'Request latency');
    await expect.poll(() => requests.getAttribute('aria-label')).toContain('300,000 requests');
    const drawings = await countDrawings(page);
    const { x, y, width } = (await chart(page, 'Leader').boundingBox())!;
    await page.mouse.move(x + 5, y + 5);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.7, y + 5, { steps: 30 });
    await page.mouse.up();
    expect(await nowOf(page)).toBeGreaterThan(5);
    expect(await drawings()).toBe(0);
    // Resizing forces a redraw, which proves that the counter works.
    await page.setViewportSize({ width: 1200, height: 1000 });
    await expect.poll(drawings).toBeGreaterThan(0);
    const shapes = await page.locator('.drawing').first().locator('path').count();
    expect(shapes).toBeLessThan(100);
    expect(troubles).toEqual([]);
  });
});
