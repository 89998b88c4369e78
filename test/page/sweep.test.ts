import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packRun, unpackRun } from '../../src/page/share/link.ts';
import { BLANK_FORM, type SweepForm } from '../../src/page/sweep/form.ts';
import { emptyFolder, inShell } from '../cli/invoke.ts';
import { copied, linkTo, open, startChromium } from './chromium.ts';

const TEXT = `name: small
client: { balancer: { name: pick-leader } }
workload: { kind: sequential, operations: put, count: 20 }
sweep: { axes: { cluster.members: [3, 5] } }
`;
const SCENARIO = await linkTo(TEXT);

/** The hash of a link to a small sweep. */
async function linkWith(
  change: Partial<SweepForm>,
  more: { text?: string; question?: string; hidesAnswer?: boolean } = {},
) {
  const sweep = { ...BLANK_FORM, path: 'workload.count', from: '5', to: '9', points: 2, replications: 1, ...change };
  return `#/run/${await packRun({ text: TEXT, atS: 0, version: '0.0.1', sweep, ...more })}`;
}

const cardOf = (page: Page) => page.getByRole('region', { name: 'Sweep', exact: true });

/** The sweep's table, one text per line, with single spaces between its cells. */
async function tableOf(page: Page): Promise<readonly string[]> {
  const table = cardOf(page).getByRole('table');
  const lines = [(await table.locator('caption').textContent())!];
  for (const row of await table.locator('tr').all())
    lines.push((await row.locator('th, td').allTextContents()).join(' '));
  return lines.map(withSingleSpaces);
}

const withSingleSpaces = (line: string): string => line.trim().replace(/\s+/g, ' ');

/** Presses a button that saves a file, and puts the file into a folder. @returns its path */
async function saved(page: Page, button: string, folder: string): Promise<string> {
  const pressed = page.getByRole('button', { name: button, exact: true }).click();
  const [download] = await Promise.all([page.waitForEvent('download'), pressed]);
  const file = join(folder, download.suggestedFilename());
  await download.saveAs(file);
  return file;
}

const commandOf = async (page: Page): Promise<string> => (await cardOf(page).locator('code').textContent())!;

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
    return { page, troubles, press, card: cardOf(page) };
  }

  test('can be stopped and resumed, and exports the same CSV as the CLI', async () => {
    const { page, troubles, press, card } = await opened(1280);
    await page.evaluate(GATE);
    await press('Run');
    await card.getByText('4 of 30 runs').waitFor();
    expect([await card.locator('figure .marker').count(), await card.locator('strong').count()]).toEqual([4, 0]);
    await press('Stop');
    await page.evaluate('allowed = 26');
    await press('Resume');
    await card.locator('strong', { hasText: /pick.leader/i }).waitFor();
    expect(await card.locator('figure .marker').count()).toBe(10);
    const { y, height } = (await card.locator('strong').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(800);
    expect(
      await card
        .getByRole('table', { name: /latency, compared with round.robin/i })
        .getByRole('row')
        .count(),
    ).toBe(6);

    const cwd = emptyFolder();
    for (const button of ['CSV', 'Save the scenario']) await saved(page, button, cwd);
    const forAllMetrics = (await commandOf(page)).replace(/--metrics \S+/, '');
    const { stdout } = await inShell(`${forAllMetrics} --jobs 1 --format csv`, { cwd });
    expect(readFileSync(join(cwd, 'small-sweep.csv'), 'utf8')).toBe(stdout);
    expect(troubles).toEqual([]);
  });

  test.for([
    { baseline: 'pick-leader', metric: 'Write latency, p99', title: 'Write latency, p99, compared with pick-leader' },
    { baseline: '5', metric: 'Throughput', title: 'Throughput, compared with members = 5' },
  ])(
    'can be shared as a link that shows the same table as the CLI (baseline $baseline)',
    { tags: 'slow' },
    async ({ baseline, metric, title }) => {
      const { page, troubles, press, card } = await opened(1280);
      const choose = (name: string, label: string) =>
        card.getByRole('combobox', { name, exact: true }).selectOption({ label });
      await choose('Setting', 'Number of members');
      await choose('Balancer', 'nearest');
      await choose('Baseline', baseline);
      await choose('Metric', metric);
      await card.getByLabel('Runs each').fill('2');
      await press('Share');
      const { hash } = new URL(await copied(page, 'Copy a link for this computer'));
      expect(await page.locator('.share .command code').textContent()).toBe(await card.locator('code').textContent());

      const reader = await open(browser, { hash, viewport: { width: 390, height: 800 } });
      const table = await tableOf(reader.page);
      expect(table[0]).toBe(title);
      expect(table.length).toBeGreaterThanOrEqual(5);
      expect(await reader.page.evaluate('document.documentElement.scrollWidth')).toBe(390);

      const cwd = emptyFolder();
      await saved(reader.page, 'Save the scenario', cwd);
      const { stdout } = await inShell(`${await commandOf(reader.page)} --jobs 1`, { cwd });
      expect(stdout.split('\n').map(withSingleSpaces).filter(Boolean).join('\n')).toContain(table.join('\n'));
      expect([...troubles, ...reader.troubles]).toEqual([]);
    },
  );

  test('is restored from the URL or a saved report, and closed by the back button', { tags: 'slow' }, async () => {
    const { page, troubles, press, card } = await opened(900);
    await card.getByLabel('Points').fill('2');
    await card.getByLabel('Runs each').fill('1');
    await press('Run');
    await press('Show the ratios');
    const table = await tableOf(page);
    const drawnWidth = async () =>
      (await card.locator('figure svg').getAttribute('viewBox'))!.split(' ').map(Number)[2];
    const narrow = (await drawnWidth())!;
    await page.setViewportSize({ width: 1300, height: 800 });
    await expect.poll(drawnWidth).toBe(narrow + 400);

    await press('Share');
    const report = await open(browser, { file: await saved(page, 'Save as an interactive report', emptyFolder()) });
    await page.reload();
    for (const each of [page, report.page]) {
      expect(await tableOf(each)).toEqual(table);
      await each.getByRole('button', { name: 'Show the values' }).waitFor();
    }
    await page.goBack();
    await card.waitFor({ state: 'detached' });
    expect([...troubles, ...report.troubles]).toEqual([]);
  });

  test('comes back with its results when it was closed and the user goes back', { tags: 'slow' }, async () => {
    const { page, press, card } = await opened(1280);
    await card.getByLabel('Points').fill('2');
    await card.getByLabel('Runs each').fill('1');
    await press('Run');
    const table = await tableOf(page);
    await press('Close');
    await page.waitForURL((url) => !url.hash.includes('draft'));
    await page.goBack();
    expect(await tableOf(page)).toEqual(table);
  });

  test('keeps its finished runs over a reload', async () => {
    const { page, press, card } = await opened(1280);
    await card.getByLabel('Points').fill('2');
    await card.getByLabel('Runs each').fill('2');
    await press('Run');
    const table = await tableOf(page);
    await page.waitForFunction("sessionStorage.getItem('etcdsim sweep') !== null");
    await page.addInitScript(GATE.replace('allowed = 4', 'allowed = 0'));
    await page.reload();
    expect(await tableOf(page)).toEqual(table);
  });

  test('keeps its runs and its text over a reload, although the address hides a part of a URL', async () => {
    const DESCRIPTION = 'description: See https://example.org/issues/1#comment-2';
    const { page, press, card } = await opened(1280);
    await press('YAML');
    await page.locator('.cm-content').press('Control+End');
    await page.keyboard.insertText(DESCRIPTION);
    // The default metric would need the single run, which the gate holds up too.
    await card.getByRole('combobox', { name: 'Metric' }).selectOption('wait_mean');
    await card.getByLabel('Points').fill('2');
    await card.getByLabel('Runs each').fill('2');
    await press('Run');
    const table = await tableOf(page);
    await page.waitForFunction("sessionStorage.getItem('etcdsim sweep') !== null");
    const packed = /run\/([^/]+)/.exec(page.url())![1]!;
    expect((await unpackRun(packed)).text).toContain('issues/1#***');

    await page.addInitScript(GATE.replace('allowed = 4', 'allowed = 0'));
    await page.reload();
    expect(await tableOf(page)).toEqual(table);
    if (!(await page.locator('.cm-content').isVisible())) await press('YAML');
    expect(await page.locator('.cm-content').textContent()).toContain(DESCRIPTION);
  });

  test('is saved with its results, which the file shows without simulating the sweep again', {
    tags: 'slow',
  }, async () => {
    const { page, press, card } = await opened(1280);
    await card.getByLabel('Points').fill('2');
    await card.getByLabel('Runs each').fill('2');
    await press('Run');
    const table = await tableOf(page);
    await press('Share');
    const file = await saved(page, 'Save as an interactive report', emptyFolder());
    await page.addInitScript(GATE.replace('allowed = 4', 'allowed = 0'));
    await page.goto(String(pathToFileURL(file)));
    expect(await tableOf(page)).toEqual(table);
  });

  test('preselects the election time as the metric for the election question', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: '#/ask/election', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'Sweep' }).click();
    const chosen = cardOf(page).getByRole('combobox', { name: 'Metric' }).locator(':checked');
    expect(await chosen.textContent()).toBe('Time to elect a new leader');
    expect(await commandOf(page)).toContain('--metrics after_fault_new_leader');
  });

  test('compares two balancers by the start-up time, although the headline is about an election', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { hash: '#/ask/leader-dies', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'Sweep' }).click();
    expect(await commandOf(page)).toContain('--metrics total');
  });

  test('shows its chart above the form on a phone, and lists all metrics only on request', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { hash: await linkWith({}), viewport: { width: 390, height: 844 } });
    const card = cardOf(page);
    const [chart, form] = [await card.locator('figure').boundingBox(), await card.locator('form').boundingBox()];
    expect(chart!.y).toBeLessThan(Math.min(form!.y, 844));
    const options = card.getByRole('combobox', { name: 'Metric' }).locator('option');
    expect(await options.count()).toBeLessThan(20);
    await card.getByRole('button', { name: 'List all' }).click();
    expect(await options.count()).toBeGreaterThan(30);
  });

  test('reports errors in a link as plain text, and does not auto-start if it is large or an exercise', {
    tags: 'slow',
  }, async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const { page, troubles } = await open(browser, { hash: await linkWith({ path: markup }) });
    const follow = (hash: string) => page.evaluate(`location.hash = '${hash}'`);
    expect(await page.locator('.notice').textContent()).toMatch(/sweep in this link has an error.*found "<img src/);
    expect(await cardOf(page).count()).toBe(0);

    await follow(await linkWith({ metric: `x${markup}` }));
    await page.getByRole('alert').getByText(`No run has measured "x${markup}"`).waitFor();
    expect(await page.locator('main img').count()).toBe(0);

    // Each link has a range of its own, since the page reuses finished runs.
    const waiting = [
      { hash: await linkWith({ to: '7', replications: 100 }), progress: '0 of 400 runs' },
      {
        hash: await linkWith({ to: '8', replications: 2 }, { question: 'Why?', hidesAnswer: true }),
        progress: '0 of 8 runs',
      },
    ];
    for (const { hash, progress } of waiting) {
      await follow(hash);
      await page.getByText(progress).waitFor();
      expect(await cardOf(page).locator('[type=submit]').textContent()).toBe('Run');
      expect(await cardOf(page).locator('.empty').textContent()).toContain('Press Run');
    }
    expect(troubles).toEqual([]);
  });

  test('the balancer question shows Play within 1280x800, and the forwarding time of both start-ups', {
    tags: 'slow',
  }, async () => {
    const viewport = { width: 1280, height: 800 };
    const { page } = await open(browser, { hash: '#/ask/leader-only', viewport, reducedMotion: 'reduce' });
    const { y, height } = (await page.getByRole('button', { name: 'Play', exact: true }).boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(800);
    const forwarding = await page
      .getByRole('row', { name: 'Forwarding by a follower' })
      .getByRole('cell')
      .allTextContents();
    const [roundRobinS, pickLeaderS] = forwarding.map((text) => Number.parseFloat(text));
    expect(roundRobinS).toBeGreaterThan(10);
    expect(pickLeaderS).toBeLessThan(1);
  });

  test('warns if a member that differs from the others was never the leader', { tags: 'slow' }, async () => {
    const text = `${TEXT}network: { hosts: { m1: { egress: { delay: 20ms } } } }`;
    const { page, troubles } = await open(browser, { hash: await linkWith({}, { text }) });
    await cardOf(page).getByRole('table').first().waitFor();
    expect(await cardOf(page).textContent()).toMatch(/Warning: the members differ.*Set cluster\.leader/);
    expect(troubles).toEqual([]);
  });

  test("warns if a member's CPU was saturated", async () => {
    const text = `name: slow
cluster: { cpu: { cores: 1, speed: 0.05 } }
workload: { kind: open-loop, operations: put, rate: 100/s, count: 200 }`;
    const { page, troubles } = await open(browser, { hash: await linkWith({ from: '200', to: '220' }, { text }) });
    await cardOf(page).getByRole('table').first().waitFor();
    expect(await cardOf(page).textContent()).toMatch(/Warning: in .* runs, a member's CPU was saturated/);
    expect(troubles).toEqual([]);
  });

  test('can vary a setting found by search, and clears its results when the form changes', {
    tags: 'slow',
  }, async () => {
    const { page, troubles, press, card } = await opened(360);
    await press('Search');
    await card.getByRole('searchbox').fill('workload count');
    await page.keyboard.press('Enter');
    const to = card.getByRole('textbox', { name: 'To', exact: true });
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
