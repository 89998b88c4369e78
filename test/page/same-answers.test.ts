/* The playground says what the terminal says, and keeps a sweep. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packRun } from '../../src/page/share/link.ts';
import { BLANK_FORM } from '../../src/page/sweep/form.ts';
import { countWord } from '../../src/words/number.ts';
import { emptyFolder, invoke } from '../cli/invoke.ts';
import { linkTo, open, SMALL_RUN, startChromium } from './chromium.ts';

const WRITES = `name: writes
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 10ms } } }
workload: { kind: open-loop, operations: put, rate: 20/s, count: 100 }
`;
const CRASH = 'faults: [{ at: 1s, action: crash, target: leader }]\n';

const textOf = async (page: Page, selector: string): Promise<string> =>
  (await page.locator(selector).allInnerTexts()).join(' ').replace(/\s+/g, ' ');
const expectText = (page: Page, selector: string) => expect.poll(() => textOf(page, selector));
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const sweepOf = (page: Page) => page.getByRole('region', { name: 'Sweep', exact: true });
const SWEEP = '[aria-label=Sweep]';

describe('in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  async function reportOf(...args: string[]) {
    const file = join(emptyFolder(), 'report.html');
    await invoke(...args, '--report', file);
    return (await open(browser, { file })).page;
  }

  /** Saves the page as a report. @returns the first answer that the file shows without scripts */
  async function savedAnswer(page: Page): Promise<string> {
    await press(page, 'Share');
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save as an interactive report')]);
    const file = join(emptyFolder(), 'saved.html');
    await download.saveAs(file);
    const saved = await open(browser, { file, javaScriptEnabled: false, isStalled: true });
    return textOf(saved.page, '#report .answer strong >> nth=0');
  }

  test("a comparison gives the sweep's mean difference and interval, and names both sides", {
    tags: 'slow',
  }, async () => {
    const [text, pinned] = ['pick-leader', 'round-robin'].map(
      (name) => `${WRITES}client: { balancer: ${name} }\nfaults: [{ at: 1s, action: crash, target: m2 }]\n`,
    ) as [string, string];
    const { page } = await open(browser, { hash: `#/run/${await packRun({ text, pinned, atS: 0, version: '0' })}` });
    await expectText(page, '.range').toContain('20 pairs');
    expect(await textOf(page, '.reason')).toMatch(/^Write latency, on average: \S+ ms with .*leader, and \S+ ms with /);

    const file = join(emptyFolder(), 'writes.yaml');
    writeFileSync(file, pinned);
    const axis = [
      '--vary',
      'balancer=round-robin,pick-leader',
      '--metrics',
      'put_latency_mean',
      '--replications',
      '20',
    ];
    const { stdout } = await invoke('sweep', file, ...axis);
    expect(stdout).toContain(/^\S+ ± \S+/.exec(await textOf(page, '.range'))![0]);
  });

  test("the opening page's slowest request stands beside the leader's fault", { tags: 'slow' }, async () => {
    const { page } = await open(browser, { reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'why?', exact: true }).first().click();
    await expectText(page, 'dialog table').toMatch(/m\d knew no leader.*Faults in force meanwhile.*m1's /);
  });

  test('a write that was passed to a dead leader was not executed', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: '#/ask/election', reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'why?', exact: true }).first().click();
    await expectText(page, 'dialog tbody').toMatch(/the proposal from m\d to m1 was lost/);
    expect(await textOf(page, 'dialog tbody')).not.toContain('executed');
  });

  test('a write that a fault slows for most of the run is not normal', { tags: 'slow' }, async () => {
    const delay = 'faults: [{ at: 200ms, action: egress-delay, target: m1, delay: 200ms }]\n';
    const { page } = await open(browser, { hash: await linkTo(WRITES + delay), reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'why?', exact: true }).first().click();
    await expectText(page, 'dialog .total').toMatch(/^total 4\d\d ms 5\d ms ?$/);
    expect(await textOf(page, 'dialog')).not.toContain('That is normal');
  });

  test('the upgrade runs to its end, and its maximum is no set-up request', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: '#/ask/etcd-upgrade' });
    expect(await textOf(page, '.verdict')).not.toContain('faults[0]');
    const label = await page.getByRole('slider', { name: /^Latency of requests to etcd/ }).getAttribute('aria-label');
    const [, max] = /max (\S+ m?s)\./.exec(label!.replace(/\s/g, ' '))!;
    expect(await textOf(page, 'dl')).toContain(`slowest etcd request ${max}`);
  });

  test('under Kubernetes, the charts and the time bar count the API calls of the verdict', {
    tags: 'slow',
  }, async () => {
    const text = `name: k\nworkload: { kind: kubernetes, nodes: 30 }\nclient: { request-timeout: 3s }\nstop: { after: 25s }
faults: [{ at: 2s, action: crash, target: m1, for: 15s }, { at: 2s, action: crash, target: m2, for: 15s }]\n`;
    const { page } = await open(browser, { hash: await linkTo(text) });
    const [, failed] = /(\d+)(?: of \S+)? API calls failed/.exec(await textOf(page, '.verdict'))!;
    await page.getByRole('slider', { name: `Failed API calls per second. ${failed} API calls failed.` }).waitFor();
    expect(await page.locator('.time text.failed').textContent()).toContain(
      `${countWord(Number(failed))} failed API calls`,
    );
  });

  test('the menu has no question about an idle cluster, and opens a comparison if one is asked for', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { hash: '#/ask/balancers-hedging' });
    expect(await page.locator('nav.questions').textContent()).not.toMatch(/1000\sclients|is idle/);
    expect(await textOf(page, '.question')).toContain('Do hedged reads help');
    expect(await textOf(page, '.reason')).toContain('client.hedging');
  });

  test("a mean in a sweep's report opens a run that is labelled as one, and without the last run's panels", {
    tags: 'slow',
  }, async () => {
    const page = await reportOf('sweep', 'hello', '--set', 'count=5', '--vary', 'members=3,5', '--replications', '2');
    await page.locator('#report table a').first().click();
    await expectText(page, 'main').toContain('This is a single run');
    await press(page, 'Sweep');
    await page.getByRole('link', { name: 'Back to the report' }).click();
    await page.locator('#report table a').last().click();
    await page.locator('.verdict').waitFor();
    expect(await sweepOf(page).count()).toBe(0);
  });

  test('a sweep that was opened before the first answer survives a reload', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN, isStalled: true });
    await press(page, 'Sweep');
    await sweepOf(page).getByLabel('Points').fill('7');
    await page.reload();
    expect(await sweepOf(page).getByLabel('Points').inputValue()).toBe('7');
  });

  test('a sweep that is too large to start by itself says so', async () => {
    const sweep = { ...BLANK_FORM, path: 'workload.count', from: '5', to: '8', points: 4, replications: 40 };
    const { page } = await open(browser, {
      hash: `#/run/${await packRun({ text: WRITES, atS: 0, version: '0', sweep })}`,
    });
    await expectText(page, SWEEP).toContain('This sweep has 320 runs, too many to start by itself.');
  });

  test('a sweep with an invalid field survives a reload and Back, in the playground and in a report', {
    tags: 'slow',
  }, async () => {
    const pages = [(await open(browser, { hash: SMALL_RUN })).page, await reportOf('run', 'hello', '--set', 'count=5')];
    for (const page of pages) {
      await press(page, 'Sweep');
      await sweepOf(page).getByLabel('To', { exact: true }).fill('soon');
      await page.reload();
      expect(await sweepOf(page).getByLabel('To', { exact: true }).inputValue()).toBe('soon');
      await page.goto('about:blank');
      await page.goBack();
      await expectText(page, SWEEP).toContain('Expected a number at each end');
    }
  });

  test('after a reload, a fault still raises the default number of runs, and 0 needs no unit', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { hash: await linkTo(WRITES) });
    await press(page, 'Sweep');
    await sweepOf(page).getByLabel('From').fill('0');
    await expectText(page, `${SWEEP} code`).toContain('delay=0ms..60ms');
    await expect.poll(() => page.url()).not.toContain('draft');
    await page.reload();
    await page.locator('[data-ready]').waitFor({ state: 'attached' });
    await expectText(page, `${SWEEP} code`).toContain('delay=0ms..60ms');
    await press(page, 'YAML');
    await page.getByRole('textbox', { name: 'the scenario as YAML' }).fill(WRITES + CRASH);
    await expect.poll(() => sweepOf(page).getByLabel('Runs each').inputValue()).toBe('20');
  });

  test('without scripts, a saved sweep shows the sweep', { tags: 'slow' }, async () => {
    const sweep = { ...BLANK_FORM, path: 'workload.count', from: '5', to: '9', points: 2, replications: 2 };
    const { page } = await open(browser, {
      hash: `#/run/${await packRun({ text: WRITES, atS: 0, version: '0', sweep })}`,
    });
    await expectText(page, SWEEP).toContain('8 of 8 runs');
    const answer = await textOf(page, `${SWEEP} [role=status] strong`);
    expect(await savedAnswer(page)).toBe(answer);
  });

  test('without scripts, a saved comparison shows the result of all pairs', { tags: 'slow' }, async () => {
    const [text, pinned] = ['pick-leader', 'round-robin'].map((name) => `${WRITES}client: { balancer: ${name} }\n`) as [
      string,
      string,
    ];
    const { page } = await open(browser, { hash: `#/run/${await packRun({ text, pinned, atS: 0, version: '0' })}` });
    await expectText(page, '.range').toContain('pairs');
    const answer = await textOf(page, '.verdict strong');
    expect(answer).toContain('saves');
    expect(await savedAnswer(page)).toBe(answer);
  });

  test('the report of a run shows its metrics with scripts too', { tags: 'slow' }, async () => {
    const page = await reportOf('run', 'hello', '--set', 'count=5');
    expect(await page.getByRole('table', { name: 'Metrics' }).innerText()).toMatch(/latency/i);
  });

  test("a counterexample of the Raft core names who erred, and shows steps' times, terms and no API server", {
    tags: 'slow',
  }, async () => {
    const page = await reportOf('check', '--mutant', 'commits-older-terms', '--seed', '1', '--out', emptyFolder());
    expect(await textOf(page, '.violation .answer')).toMatch(/m\d makes a mistake at \d+ ms: it commits index/);
    expect(await textOf(page, '[aria-label="What happens"] time')).toMatch(/^(\d+ ms ?)+$/);
    expect(new Set(await page.locator('.logTerm').allTextContents()).size).toBeGreaterThan(1);
    expect(await page.locator('[data-stage] .client').count()).toBe(0);
  });

  test('Tab leaves a number that was typed', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    const delay = page.getByRole('spinbutton', { name: /egress delay/ });
    await delay.press('Enter');
    await page.keyboard.type('12ms');
    await page.keyboard.press('Tab');
    await expect.poll(() => delay.getAttribute('aria-valuenow')).toBe('12');
    expect(await delay.evaluate((element) => element.matches(':focus'))).toBe(false);
  });

  test("undo in the editor does not bring back another question's text", { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: SMALL_RUN });
    await press(page, 'YAML');
    await page.getByRole('link', { name: 'How long does an election take?' }).first().click();
    await expectText(page, '.cm-content').toContain('name: election');
    await page.getByRole('textbox', { name: 'the scenario as YAML' }).press('Control+z');
    expect(await textOf(page, '.cm-content')).toContain('name: election');
  });
});
