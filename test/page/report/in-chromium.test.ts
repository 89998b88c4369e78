import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packForReport } from '../../../src/explain/recording/packed.ts';
import { reportDocument } from '../../../src/explain/report/document.ts';
import { textOfRun } from '../../../src/explain/report/run-list.ts';
import { simulate } from '../../../src/page/simulate.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { open, PLAYGROUND, startChromium } from '../chromium.ts';

const SMALL = ['--set', 'workload.count=20'];

const TEN = [
  'hello',
  'leader-crash',
  'latency-open-loop',
  'latency-sequential',
  'balancer-dead-leader',
  'balancer-false-positive',
  'balancer-late-reply',
  'balancer-recovery',
  'balancer-stale-pin',
  'apiserver-init-time',
];

const LISTEN = `
  globalThis.heard = [];
  globalThis.Worker = class extends Worker {
    constructor(...args) {
      super(...args);
      this.addEventListener('message', ({ data }) => heard.push(JSON.stringify(data.result?.metrics)));
    }
  };`;

describe('a report in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('plays its run and shows the latency CDF', { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'run.html');
    await invoke('run', 'hello', ...SMALL, '--report', file);
    const { page, troubles } = await open(browser, { file });
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    expect(await page.locator('#report').count()).toBe(0);
    expect(await page.locator('figure.cdf svg').textContent()).toMatch(/latency/i);
    expect(troubles).toEqual([]);
  });

  test('runs its embedded plug-ins and produces the same metrics as the CLI', { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'plug-ins.html');
    const own = ['--balancer', 'examples/sticky-balancer.js', '--fault', 'examples/flapping-fault.js'];
    const { stdout } = await invoke('run', 'hello', ...SMALL, ...own, '--format', 'json', '--report', file);
    const context = await browser.newContext();
    await context.addInitScript(LISTEN);
    const page = await context.newPage();
    await page.goto(String(pathToFileURL(file)));
    await page.waitForFunction('heard.length > 0');
    expect(JSON.parse((await page.evaluate('heard[0]')) as string)).toEqual(JSON.parse(stdout).metrics);
    expect(await page.locator('h1').textContent()).toContain('sticky');
  });

  test("links from a sweep's table to a single run and back", { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'sweep.html');
    await invoke('sweep', 'hello', ...SMALL, '--vary', 'network.members.egress.delay=0ms,25ms', '--report', file);
    const { page, troubles } = await open(browser, { file });
    await page.locator('#report td a').last().click();
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    expect(await page.locator('h1').textContent()).toMatch(/25\sms/);
    await page.getByText('Back to the report').click();
    await page.locator('#report table').first().waitFor();
    expect(troubles).toEqual([]);
  });

  test("shows a sweep's failed assertion first, and links to the failing replication", { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'failed.html');
    const jitter = ['--set', 'network.members.egress.jitter=5ms', '--set', 'workload.count=5'];
    const args = [...jitter, '--replications', '6', '--expect', 'put_latency > 1s', '--report', file];
    const { stderr } = await invoke('sweep', 'hello', ...args);
    const replication = /--replication\s+(\d)/.exec(stderr)![1]!;
    expect(replication).not.toBe('0');
    const { stdout } = await invoke('run', 'hello', ...jitter, '--replication', replication, '--format', 'json');

    const { page, troubles } = await open(browser, { file });
    expect(await page.locator('#report strong').first().textContent()).toMatch(/^Failed: put_latency > 1s/);
    expect(await page.locator('#report strong', { hasText: 'Failed' }).count()).toBe(1);
    await page.addInitScript(LISTEN);
    for (const table of [0, 1]) {
      await page.goto('about:blank');
      await page.goto(String(pathToFileURL(file)));
      await page.locator('#report table').nth(table).locator('a').first().click();
      await page.getByText(`This is a single run, replication ${replication}.`).waitFor();
      expect(await page.locator('.failed-assertion').textContent()).toMatch(/^Failed: put_latency > 1s/);
      expect(JSON.parse((await page.evaluate('heard[0]')) as string)).toEqual(JSON.parse(stdout).metrics);
    }
    await page.getByRole('button', { name: 'Share' }).click();
    expect(await page.locator('.share code').first().textContent()).toContain(`--replication ${replication}`);
    expect(troubles).toEqual([]);
  });

  test("names both builds above a run that is opened from another build's results, and omits the stored value", {
    tags: 'slow',
  }, async () => {
    const out = emptyFolder();
    const file = join(emptyFolder(), 'stored.html');
    const released = 'test/released/1.11.0-a154aeda';
    cpSync(`${released}/sweep`, out, { recursive: true });
    const sweep = ['sweep', `${released}/shrink.yaml`, '--vary', 'delay=1ms,10ms', '--out', out, '--resume'];
    await invoke(...sweep, '--expect', 'wait_p99 < 1us', '--report', file);

    const { page, troubles } = await open(browser, { file });
    await page.getByText('These results were simulated by etcdsim 1.11.0 (commit a154aeda').waitFor();
    await page.locator('#report table a').first().click();
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    expect(await page.locator('.notice').textContent()).toMatch(/This run is simulated by .* \(commit a154aeda, /);
    expect(await page.locator('.failed-assertion').count()).toBe(0);
    expect(troubles).toEqual([]);
  });

  test("shows a run's failed assertion and replication number", { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'failed.html');
    await invoke('run', 'hello', ...SMALL, '--replication', '3', '--expect', 'operations > 20', '--report', file);
    const { page } = await open(browser, { file });
    expect(await page.locator('.failed-assertion').textContent()).toBe('Failed: operations > 20 (20 in the run)');
    await page.getByText('This is replication 3.').waitFor();

    // A copy that is saved from the page has it too, with and without scripts.
    await page.getByRole('button', { name: 'Share' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as an interactive report' }).first().click();
    const copy = join(emptyFolder(), 'copy.html');
    await (await download).saveAs(copy);
    expect(readFileSync(copy, 'utf8')).toContain('<li>Failed: operations &gt; 20 (20 in the run)</li>');
    const reader = await open(browser, { file: copy });
    expect(await reader.page.locator('.failed-assertion').textContent()).toMatch(/^Failed: operations > 20/);
  });

  test('shows the violation of a counterexample', { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const file = join(folder, 'bug.html');
    await invoke('check', '--mutant', 'duplicate-votes-counted', '--out', folder, '--report', file);
    const { page, troubles } = await open(browser, { file });
    await page.getByText('Show the violation').waitFor();
    expect(await page.locator('strong').first().textContent()).toMatch(
      /^(Election Quorum|Leader Completeness) is violated/,
    );
    expect(troubles).toEqual([]);
  });

  test("lists a counterexample's mistake among the events of its playback", { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const file = join(folder, 'bug.html');
    await invoke('check', '--mutant', 'commits-older-terms', '--out', folder, '--report', file);
    const { page } = await open(browser, { file });
    await page.getByRole('button', { name: 'Show the violation' }).click();
    const events = page.getByRole('list', { name: 'What happens' });
    const earlier = events.getByRole('button').first();
    while ((await events.getByText('makes a mistake: it commits').count()) === 0) {
      const before = await events.textContent();
      await earlier.click();
      expect(await events.textContent()).not.toBe(before);
    }
  });

  test('keeps a table with long cells inside its card', async () => {
    const cells = [
      '15 ms',
      ...Array(2).fill('30.1 s; two groups: 5 of 8 runs at 40.4 to 40.7 s and 3 of 8 runs at 52.0 to 53.2 s'),
    ];
    const table = { head: ['delay', 'round robin', 'pick leader'], rows: [{ cells }] };
    const content = { version: 'test', scenarios: [], runs: [], files: {}, plugIns: [], isOneRun: false };
    const sections = [{ question: ['Which?'], answer: 'This.', reason: '', table, notes: [] }];
    const file = join(emptyFolder(), 'wide.html');
    writeFileSync(file, reportDocument(readFileSync(PLAYGROUND, 'utf8'), { title: 'wide', sections, content }));
    const { page } = await open(browser, { file, viewport: { width: 1024, height: 768 } });
    const { x, width } = (await page.locator('#report td').last().boundingBox())!;
    expect(x + width).toBeLessThan(1024);
  });

  test('shows the cause that the CLI found, and updates it when the balancer changes', { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'cause.html');
    const { stdout } = await invoke('run', 'balancer-lost-third', '--report', file);
    const { page, troubles } = await open(browser, { file });
    const cause = page.locator('.cause');
    const plain = (text: string | null): string => (text ?? '').replace(/\s+/g, ' ').trim();
    await cause.getByText('Shown by experiment').waitFor();
    expect(plain(stdout)).toContain(plain(await cause.textContent()));
    await page.getByRole('button', { name: 'pick leader' }).click();
    await cause.getByText(/m2's hang .* is harmless/).waitFor();
    expect(troubles).toEqual([]);
  });

  test('gives each damaging step of a plan a line of its own, and marks a removal as one', {
    tags: 'slow',
  }, async () => {
    const file = join(emptyFolder(), 'plan.html');
    await invoke('run', 'test/analysis/judging/experiments/plans/move.yaml', '--report', file);
    const { page, troubles } = await open(browser, { file });
    const cause = page.locator('.cause');
    await cause.getByRole('button', { name: 'Test other combinations' }).waitFor();
    expect(await page.evaluate("getComputedStyle(document.querySelector('.cause .steps')).whiteSpace")).toBe(
      'pre-line',
    );
    const lines = (await cause.textContent())!.split('\n');
    expect(lines.filter((line) => line.startsWith('- With the removal of'))).toHaveLength(3);
    expect(lines.join()).not.toContain('--explain');
    expect(await page.getByText('m3 removed', { exact: true }).count()).toBeGreaterThan(0);
    expect(troubles).toEqual([]);
  });

  test('shows the recording of a long run, and reruns it only on request', { tags: 'slow' }, async () => {
    const text = readFileSync(new URL('../../../scenarios/hello.yaml', import.meta.url), 'utf8');
    const ran = simulate({ text, replication: 0, version: '', record: true });
    if (ran.kind !== 'ran' || ran.recording === undefined) throw new Error('expected a run');
    const { result, events, recording } = ran;
    const summary = { ...ran.summary, metrics: { ...ran.summary.metrics, wait_mean: 777 } };
    const recorded = { result, events, summary, tookMs: 12_000, packed: await packForReport(recording) };
    const runs = [{ scenario: 0, set: [], recorded }];
    const content = { version: '1.2.3', scenarios: [text], runs, files: {}, plugIns: [], isOneRun: true };
    const file = join(emptyFolder(), 'long.html');
    writeFileSync(file, reportDocument(readFileSync(PLAYGROUND, 'utf8'), { title: 'long', sections: [], content }));
    const page = await (await browser.newContext()).newPage();
    await page.addInitScript(LISTEN);
    await page.goto(pathToFileURL(file).href);
    await page.getByText('A request takes 777 ms.').waitFor();
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    const heard = () => page.evaluate(() => (globalThis as unknown as { heard: string[] }).heard);
    expect(await heard()).toEqual([]);
    await page.getByRole('button', { name: 'Run it again here' }).click();
    await page.getByText('A request takes 777 ms.').waitFor({ state: 'detached' });
    await expect.poll(heard).toContain(JSON.stringify(result.metrics));
  });

  test('produces exactly the same metrics as Node, in ten scenarios and with the forecaster', {
    tags: 'slow',
  }, async () => {
    const file = join(emptyFolder(), 'ten.html');
    const scenarios = TEN.map((name) =>
      readFileSync(new URL(`../../../scenarios/${name}.yaml`, import.meta.url), 'utf8'),
    );
    const forecasting = { scenario: 0, set: [{ path: 'client.balancer', value: 'pick-leader-forecast' }] };
    const runs = [...scenarios.map((_, scenario) => ({ scenario, set: [] })), forecasting];
    const content = { version: '1.2.3', scenarios, runs, files: {}, plugIns: [], isOneRun: false };
    writeFileSync(file, reportDocument(readFileSync(PLAYGROUND, 'utf8'), { title: 'ten', sections: [], content }));
    const page = await (await browser.newContext()).newPage();
    // Record the responses of the simulation worker.
    await page.addInitScript(LISTEN);
    for (const [place, run] of runs.entries()) {
      const node = simulate({ text: textOfRun(content, run), replication: 0, version: '', record: true });
      const expected = JSON.stringify(node.kind === 'ran' && node.result.metrics);
      await page.goto(`${pathToFileURL(file)}#run=${place}`);
      await page.waitForFunction(
        (text) => (globalThis as unknown as { heard: string[] }).heard.includes(text),
        expected,
      );
    }
  });
});
