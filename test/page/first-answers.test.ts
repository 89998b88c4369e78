/*
 * What the playground says first has to hold up when more runs are made. The oracle is the same scenario with 30 replications.
 * A *pair* is one run of each of two scenarios with the same random numbers.
 */

import { mean } from 'd3-array';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { packRun } from '../../src/page/share/link.ts';
import { simulate } from '../../src/page/simulate.ts';
import { durationText } from '../../src/words/duration.ts';
import { linkTo, open, SMALL_RUN, startChromium } from './chromium.ts';
import { recorded } from './recorded.ts';

const ORACLE_RUNS = 30;
/** A sweep takes far longer than other steps. The deadline of the test still applies. */
const UNTIL_DONE = { timeout: 0 };

const OPENING = QUESTIONS[0]!.scenario;

/** The balancer hardly matters here, and the jitter of a few requests hides whether it does. */
const noisy = (balancer: string): string => `name: noisy
cluster: { leader: m1 }
network: { clients: { egress: { delay: 30ms, jitter: 29ms } } }
client: { balancer: ${balancer} }
workload: { kind: sequential, operations: put, count: 3 }
`;

function meanOf(text: string, metric: string): number {
  return mean(Array.from({ length: ORACLE_RUNS }).keys(), (replication) => {
    const reply = simulate({ text, replication, version: 'test', record: false });
    if (reply.kind !== 'ran') throw new Error('the scenario has errors');
    return reply.result.metrics[metric]!.value;
  })!;
}

const plain = (text: string | null): string => String(text).replace(/\s+/g, ' ').trim();

/** The line about an alternative, once no more runs are under way for it. */
async function alternativeOn(page: Page): Promise<string> {
  const line = page.locator('.other', { hasText: /\w/, hasNotText: 'Running' });
  return plain(await line.textContent(UNTIL_DONE));
}

/** Runs the sweep. @returns the last column of its main table, such as `faster` */
async function sweepResults(page: Page): Promise<readonly string[]> {
  await page.getByRole('button', { name: /^(Run|Resume)$/ }).click();
  const table = page.getByRole('table').first();
  await table.waitFor(UNTIL_DONE);
  return (await table.locator('td:last-child').allTextContents()).map(plain);
}

const WINNERS = ['faster', 'slower', 'better', 'worse', 'higher', 'lower'];
const EQUALITIES = ['identical', 'not material'];

/** What a result claims: a winner, an equality, or nothing. */
function claimOf(result: string): string | undefined {
  if (EQUALITIES.some((words) => result.startsWith(words))) return 'equal';
  return WINNERS.find((word) => result.startsWith(word));
}

describe("the playground's first answers", { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('say that pick leader starts the opening scenario sooner, as 30 runs do', { tags: 'slow' }, async () => {
    const ratio = meanOf(OPENING.replace('round-robin', 'pick-leader'), 'total') / meanOf(OPENING, 'total');
    expect(ratio).toBeLessThan(0.95);
    const { page, troubles } = await open(browser, { reducedMotion: 'reduce' });
    const said = await alternativeOn(page);
    const [, own, other] = /^With pick leader, start-up time averages ([\d.]+) s, not ([\d.]+) s/.exec(said) ?? [];
    expect(Number(own), said).toBeLessThan(Number(other));
    expect(troubles).toEqual([]);
  });

  test.for([
    { name: 'distance', answer: /costs (\d+) s/ },
    { name: 'leader-only', answer: /saves (\d+) s/ },
  ])('to the question $name are within 10 % of the mean of 30 pairs', { tags: 'slow' }, async ({ name, answer }) => {
    const { scenario, pinned } = QUESTIONS.find((question) => question.name === name)!;
    const { page } = await open(browser, { hash: `#/ask/${name}`, reducedMotion: 'reduce' });
    await page.locator('.range', { hasText: 'pairs' }).waitFor(UNTIL_DONE);
    const said = Number(answer.exec(plain(await page.locator('.answer strong').textContent()))?.[1]);
    const difference = meanOf(scenario, 'total') - meanOf(pinned!, 'total');
    expect(Math.abs((name === 'distance' ? said : -said) / difference - 1)).toBeLessThan(0.1);
  });

  test('call an alternative undecided rather than equal, and run more pairs on request', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser, { hash: await linkTo(noisy('round-robin')) });
    expect(await alternativeOn(page)).toMatch(/5 pairs, no significant difference/);
    await page.getByRole('button', { name: 'Run 20 pairs' }).click();
    expect(await alternativeOn(page)).toMatch(/, 20 pairs/);
    expect(troubles).toEqual([]);
  });

  test('call a comparison undecided rather than equal, and run more pairs on request', { tags: 'slow' }, async () => {
    const run = { text: noisy('pick-leader'), pinned: noisy('round-robin'), atS: 0, version: '0.0.1' };
    const { page, troubles } = await open(browser, { hash: `#/run/${await packRun(run)}` });
    await page.locator('.range', { hasText: /5\spairs/ }).waitFor();
    expect(await page.locator('.answer').textContent()).toMatch(/^Undecided.*no.significant.difference/s);
    await page.getByRole('button', { name: 'Run 20 pairs' }).click();
    await page.locator('.range', { hasText: /, 20\spairs/ }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('state no result of a comparison while its pairs are running', async () => {
    const { page } = await open(browser, { hash: SMALL_RUN, reducedMotion: 'reduce' });
    await page.evaluate(`{
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = function (order) { if (order.replication < 7) post.call(this, order); };
    }`);
    await page.getByRole('button', { name: 'compare with …' }).click();
    await page.getByRole('option', { name: 'the same without faults' }).click();
    await page.locator('.range', { hasText: /pair\s8\sof\s20/ }).waitFor();
    expect(await page.locator('.answer strong').textContent()).toBe('Comparing…');
  });

  test('call a significant difference of microseconds not material', { tags: 'slow' }, async () => {
    const { page } = await open(browser, { hash: '#/ask/balancers-stacked', reducedMotion: 'reduce' });
    await page.locator('.range', { hasText: 'pairs' }).waitFor();
    expect(await page.locator('.answer strong').textContent()).toMatch(/^No (material|significant) difference/);
  });

  test('offer more pairs for an undecided comparison in an embed', { tags: 'slow' }, async () => {
    const run = { text: noisy('pick-leader'), pinned: noisy('round-robin'), atS: 0, version: '0.0.1' };
    const packed = await packRun(run);
    for (const shows of ['requests', 'cluster']) {
      const { page, troubles } = await open(browser, { hash: `#/embed/${shows}/${packed}`, reducedMotion: 'reduce' });
      await page.locator('.answer', { hasText: 'Undecided' }).waitFor();
      expect(plain(await page.locator('.answer').textContent())).toMatch(/5 pairs, no significant difference ?Run 20/);
      await page.getByRole('button', { name: 'Run 20 pairs' }).click();
      await page.locator('.answer', { hasText: /, 20\spairs/ }).waitFor();
      expect(troubles).toEqual([]);
    }
  });

  test('say that more pairs need valid YAML, and offer them again when the error is gone', {
    tags: 'slow',
  }, async () => {
    const { page } = await open(browser, { hash: await linkTo(noisy('round-robin')) });
    await alternativeOn(page);
    await page.getByRole('button', { name: 'YAML', exact: true }).click();
    await page.locator('.cm-content').press('Control+End');
    await page.keyboard.insertText('x');
    await page.locator('.sentence').getByText('The YAML has an error').waitFor();
    expect(await alternativeOn(page)).toMatch(/no significant difference\)\. More runs need valid YAML/);
    await page.keyboard.press('Backspace');
    await page.getByRole('button', { name: 'Run 20 pairs' }).waitFor();
  });

  test('say why the offered pairs gave no result', { tags: 'slow' }, async () => {
    // One of the later runs ends before any write has succeeded, so it has no write latency.
    const text = `${noisy('round-robin').replace('count: 3', 'count: 1')}stop: { after: 50ms }\n`;
    const { page } = await open(browser, { hash: await linkTo(text) });
    await page.getByRole('button', { name: 'Run 20 pairs' }).click();
    expect(await alternativeOn(page)).toMatch(/no significant difference\)\. A further run .* no exact value/);
  });

  test.for(QUESTIONS)(
    'in the default sweep of $name are not contradicted by 30 runs',
    { tags: 'slow' },
    async ({ name }) => {
      const { page, troubles } = await open(browser, { hash: `#/ask/${name}`, reducedMotion: 'reduce' });
      await page.getByRole('button', { name: 'Sweep', exact: true }).click();
      const first = await sweepResults(page);
      const factors = await page.getByRole('table').first().locator('td:nth-last-child(2)').allTextContents();
      await page.getByLabel('Runs each').fill(String(ORACLE_RUNS));
      const oracle = await sweepResults(page);
      expect([first.length, oracle.length]).toEqual([5, 5]);
      for (const [row, result] of first.entries()) {
        const [claim, truth] = [claimOf(result), claimOf(oracle[row]!)];
        // A difference is material from 1 %, so chance decides what a difference of just that size is called.
        if (Number.parseFloat(factors[row]!) === 1.01 && oracle[row]!.startsWith('not material')) continue;
        if (claim !== undefined && truth !== undefined) expect(claim, `row ${row}`).toBe(truth);
      }
      // The crash splits the runs into groups, so a sweep with few runs misses the winner.
      if (name === 'leader-dies') expect(first.map(claimOf)).toEqual(oracle.map(claimOf));
      expect(troubles).toEqual([]);
    },
  );

  test('in a sweep say plainly that a run ended before its fault, and offer more runs where they are undecided', {
    tags: 'slow',
  }, async () => {
    const text = `${noisy('round-robin')}faults: [{ at: 100s, action: crash, target: m2 }]\n`;
    const { page } = await open(browser, { hash: await linkTo(text) });
    await page.getByRole('button', { name: 'Sweep', exact: true }).click();
    await page.getByLabel('Runs each').fill('3');
    expect((await sweepResults(page))[0]).toMatch(/^not comparable: not injected/);
    expect(await page.getByRole('region', { name: 'Sweep' }).textContent()).toMatch(/3 of 3 runs ended before/);

    await page.goto(`${page.url().split('#')[0]}${await linkTo(noisy('round-robin'))}`);
    await page.locator('.verdict').waitFor();
    await page.getByRole('button', { name: 'Sweep', exact: true }).click();
    await sweepResults(page);
    await page.getByRole('button', { name: 'Run each 20 times' }).click();
    await page.getByText('200 of 200 runs').waitFor();
  });

  test('about a hung leader give the time without writes', { tags: 'slow' }, async () => {
    const text = OPENING.replace('action: crash, target: leader', 'action: pause, target: leader, for: 10s');
    const noWrites = plain(durationText(1e6 * recorded(text).result.metrics['no_writes']!.value));
    const { page } = await open(browser, { hash: await linkTo(text), reducedMotion: 'reduce' });
    const answer = plain(await page.getByRole('region', { name: 'The answer' }).textContent());
    expect(answer).toContain('takes over');
    expect(answer).toContain(`No write succeeded for ${noWrites}`);
    expect(answer).toContain(`time without writes${noWrites}`);
  });
});
