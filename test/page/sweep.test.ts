import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { emptyFolder, inShell } from '../cli/invoke.js';
import { linkTo, open, startChromium } from './chromium.js';

const SCENARIO = await linkTo(`name: small
client: { balancer: { name: pick-leader } }
workload: { kind: sequential, operations: put, count: 20 }
sweep: { axes: { cluster.members: [3, 5] } }
`);

/** Holds back the runs of a sweep once `allowed` of them have begun. */
const GATE = `{
  const post = Worker.prototype.postMessage;
  globalThis.allowed = 4;
  Worker.prototype.postMessage = function (order) { if (!order.set || allowed-- > 0) post.call(this, order); };
}`;

describe('a sweep in Chromium', { tags: ['chromium', 'bash'] }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  async function opened(width: number) {
    const { page, troubles } = await open(browser, { hash: SCENARIO, viewport: { width, height: 800 } });
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    await press('Sweep');
    return { page, troubles, press, card: page.getByRole('region', { name: 'Sweep' }) };
  }

  test("fills in, stops, resumes, fits 1280x800, and has the bytes of its command's CSV", async () => {
    const { page, troubles, press, card } = await opened(1280);
    await page.evaluate(GATE);
    await press('Run');
    await card.getByText('4 of 30 runs').waitFor();
    expect([await card.locator('circle').count(), await card.locator('strong').count()]).toEqual([4, 0]);
    await press('Stop');
    await page.evaluate('allowed = 26');
    await press('Resume');
    await card.locator('strong', { hasText: /pick.leader/i }).waitFor();
    expect(await card.locator('circle').count()).toBe(10);
    const { y, height } = (await card.boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(800);
    await press('Show the ratios');
    expect(
      await card
        .getByRole('table', { name: /latency, compared with round.robin/i })
        .getByRole('row')
        .count(),
    ).toBe(6);

    const cwd = emptyFolder();
    for (const button of ['CSV', 'Save the scenario']) {
      const [download] = await Promise.all([page.waitForEvent('download'), press(button)]);
      await download.saveAs(join(cwd, download.suggestedFilename()));
    }
    const command = (await card.locator('code').textContent())!.replace('etcdsim', '$ETCDSIM');
    const { stdout } = await inShell(`${command} --jobs 1 --format csv`, { cwd });
    expect(readFileSync(join(cwd, 'small-sweep.csv'), 'utf8')).toBe(stdout);
    expect(troubles).toEqual([]);
  });

  test('the question about the balancers keeps its Play button within 1280x800', async () => {
    const viewport = { width: 1280, height: 800 };
    const { page } = await open(browser, { hash: '#/ask/leader-only', viewport, reducedMotion: 'reduce' });
    const { y, height } = (await page.getByRole('button', { name: 'Play', exact: true }).boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(800);
  });

  test('takes any number, explains a bad range, and shows no results of another form, on a phone', async () => {
    const { page, troubles, press, card } = await opened(360);
    await card.getByRole('combobox', { name: 'Setting' }).selectOption('workload.count');
    const to = card.getByRole('textbox', { name: 'To' });
    await to.fill('5');
    expect(await card.getByRole('alert').textContent()).toContain('the smaller end first');
    await to.fill('24');
    await card.getByLabel('Runs each').fill('1');
    await press('Run');
    await card.getByText('10 of 10 runs').waitFor();
    await card.getByRole('combobox', { name: 'Metric' }).selectOption('put_latency_p99');
    expect(await card.locator('figure').textContent()).toContain('p99');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    await to.fill('28');
    expect(await card.locator('figure').count()).toBe(0);
    expect(troubles).toEqual([]);
  });
});
