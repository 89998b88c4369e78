import { deflateSync, inflateSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { BadLink, packRun, unpackRun } from '../../src/page/share/link.ts';
import { BLANK_FORM } from '../../src/page/sweep/form.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { SEEDS } from '../seeds.ts';

const pack = (content: string): string => `1${deflateSync(content).toString('base64url')}`;
const link = (text: string): string => pack(JSON.stringify(['1.0.0', 0, text]));
const sweepLink = (sweep: unknown): string => pack(JSON.stringify(['1.0.0', 0, 'name: a', '', '', 0, sweep]));

describe('a playground link', () => {
  test('restores exactly the state that was shared', async () => {
    const runs = fc.record({
      text: fc.string({ unit: 'grapheme', maxLength: 3000 }),
      atS: fc.integer({ min: 0, max: 1e9 }).map((ms) => ms / 1000),
      pinned: fc.option(fc.string({ minLength: 1 }), { nil: undefined }),
      version: fc.string({ maxLength: 40 }),
    });
    const field = fc.string({ unit: 'grapheme', maxLength: 10 });
    const sweeps = fc.record({
      ...{ path: field, from: field, to: field, points: fc.nat(), replications: fc.nat() },
      ...{ balancer: field, otherBalancer: field, baseline: field, metric: field, showsRatios: fc.boolean() },
    });
    const questions = fc.record({
      question: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 20 }),
      hidesAnswer: fc.boolean(),
    });
    const roundTrip = fc.property(runs, fc.option(questions), fc.option(sweeps), async (plain, asked, sweep) => {
      const run = { ...plain, ...asked, sweep: sweep ?? undefined };
      const packed = await packRun(run);
      expect(packed).toMatch(/^[\w-]+$/);
      expect(await unpackRun(packed)).toEqual(run);
    });
    for (const seed of SEEDS) await fc.assert(roundTrip, { seed });
  });

  test("hides the secrets in a scenario's comments", async () => {
    const text = '# https://bob:hunter2@example.org/\nname: a';
    const hidden = text.replace('bob:hunter2', '***');
    const opened = await unpackRun(await packRun({ text, pinned: text, atS: 0, version: '9.0.0' }));
    expect(opened).toMatchObject({ text: hidden, pinned: hidden });
  });

  test('appends a sweep to the 1.1.0 format, so that older playgrounds can still open the run', async () => {
    const packed = await packRun({ text: 'name: a', atS: 1, version: '9.0.0', sweep: BLANK_FORM });
    const content = JSON.parse(inflateSync(Buffer.from(packed.slice(1), 'base64url')).toString());
    expect([packed[0], ...content]).toEqual(['2', '9.0.0', 1, 'name: a', '', '', 0, BLANK_FORM]);
  });

  test('still defaults to etcd 3.5 and Kubernetes 1.20 if it was made with those defaults', async () => {
    const text = 'name: old\nworkload: { kind: kubernetes, nodes: 3 }\nstop: { after: 1s }\n';
    const opened = parseScenario((await unpackRun(link(text))).text, 'link');
    if (!opened.ok) throw new Error(JSON.stringify(opened.errors));
    expect(opened.scenario.cluster.members[0]!.version).toBe('3.5');
    expect(opened.scenario.workload.options).toMatchObject({ version: '1.20' });
    const named = 'name: named\ncluster: { version: 3.6 }\nworkload: idle\nstop: { after: 1s }\n';
    expect((await unpackRun(link(named))).text).toBe(named);
  });

  test('is shorter than 600 characters for every built-in question', async () => {
    for (const { scenario, pinned } of QUESTIONS) {
      const packed = await packRun({ text: scenario, pinned, atS: 21.456, version: '0.1.0' });
      expect(packed.length).toBeLessThan(600);
    }
  });

  test('is rejected with BadLink if it contains random data', { tags: 'long' }, async () => {
    const garbage = fc.oneof(
      fc.string(),
      fc.string({ unit: 'binary' }).map((text) => `1${text}`),
      fc.base64String().map((text) => `1${text}`),
      fc.json().map(pack),
      fc.uint8Array().map((bytes) => `1${deflateSync(bytes).toString('base64url')}`),
    );
    const refused = fc.property(garbage, async (packed) => {
      await expect(unpackRun(packed)).rejects.toBeInstanceOf(BadLink);
    });
    for (const seed of SEEDS) await fc.assert(refused, { seed });
  });

  test.each([
    ['was made by a later version', '3abc', /later version/],
    ['is too long', `1${'A'.repeat(40_000)}`, /too long/],
    ['has a question that is not a string', pack(JSON.stringify(['1.0.0', 0, 'name: a', '', 7])), /damaged/],
    ['has a null sweep', sweepLink(null), /sweep.*damaged/],
    ['has an incomplete sweep', sweepLink({ ...BLANK_FORM, to: undefined }), /sweep.*damaged/],
    ['has a mistyped sweep field', sweepLink({ ...BLANK_FORM, path: { toString: 1 } }), /sweep.*damaged/],
    ['has an overlong sweep field', sweepLink({ ...BLANK_FORM, metric: 'a'.repeat(201) }), /sweep.*damaged/],
    ['is a decompression bomb', pack(' '.repeat(20_000_000)), /too large/],
    ['has 10,000 faults', link(`faults:\n${'  - { at: 1s, action: crash }\n'.repeat(10_000)}`), /too large/],
    ['refers to a plug-in', link('plug-ins: [./mine.js]'), /"\.\/mine\.js".*files/],
    ['refers to a balancer file', link('client: { balancer: ../mine.js }'), /"\.\.\/mine\.js".*files/],
    ['refers to a recording', link('workload: { kind: trace-replay, file: /tmp/x.jsonl }'), /x\.jsonl.*files/],
  ])('is rejected with a reason if it %s', async (_, packed, reason) => {
    await expect(unpackRun(packed)).rejects.toThrow(reason);
  });
});
