import { describe, expect, test } from 'vitest';
import { storyOf } from '../../src/explain/why/story.ts';
import { EventTimes } from '../../src/page/stage/event-times.ts';
import { happeningAt } from '../../src/page/stage/happening.ts';
import { Ways } from '../../src/page/stage/ways.ts';
import { slidesOf } from '../../src/page/story/slides.ts';
import { recorded } from './recorded.ts';

function told(faults: string, after = '6s') {
  const { recording } = recorded(`
name: story
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 20ms } } }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 4/s }
faults: [${faults}]
allow-quorum-loss: true
stop: { after: ${after} }
`);
  const story = storyOf(recording);
  return { recording, story, slides: slidesOf(recording, story, { ending: 'The end.', travelUs: 20_000 }) };
}

const CRASH = '{ at: 2s, action: crash, target: m1 }';

describe('the story of a run', () => {
  test('has correctly timed slides for the crash, the campaign and the new leader', () => {
    const { recording, slides } = told(CRASH);
    const textAt = (kind: string) => {
      const { atUs } = recording.moments.find((moment) => moment.kind === kind && moment.atUs > recording.startUs)!;
      return slides.find((slide) => slide.atUs >= atUs && slide.atUs < atUs + 12_000)?.text;
    };
    expect(textAt('fault-struck')).toMatch(/m1.*killed/);
    expect(textAt('campaigned')).toMatch(/heard nothing from m1/);
    expect(textAt('became-leader')).toMatch(/m[23] leads/);
    expect(slides.at(-1)).toEqual({ atUs: recording.endUs, text: 'The end.' });
    for (const [i, { atUs }] of slides.slice(1).entries()) expect(atUs).toBeGreaterThan(slides[i]!.atUs);
  });

  test('condenses a minute of failed campaigns, and still shows the recovery', () => {
    const { story, slides } = told(`${CRASH}, { at: 2s, action: crash, target: m2, for: 60s }`, '70s');
    expect(story.length).toBeGreaterThan(30);
    expect(slides.length).toBeLessThan(16);
    expect(slides.filter(({ text }) => /m1.*killed.*m2.*killed/.test(text))).toHaveLength(1);
    expect(slides.map(({ text }) => text).join(' ')).toMatch(/m2 is back.*asks.*m[23] leads/);
  });

  test('has only an opening and a closing slide if there are no faults', () => {
    expect(told('').slides.map(({ text }) => text)).toEqual([expect.stringContaining('m1 leads'), 'The end.']);
  });
});

test('every playback step has a caption', () => {
  const { recording, story } = told(
    '{ at: 1s, action: crash, target: m1, for: 3s }, { at: 5s, action: partition, target: leader, for: 2s }',
    '9s',
  );
  const [times, run] = [new EventTimes(recording), { recording, story, ways: new Ways(recording) }];
  const steps = [recording.startUs];
  while (steps.at(-1)! < recording.endUs) steps.push(times.after(steps.at(-1)!));
  expect(steps.length).toBeGreaterThan(200);
  expect(steps.filter((atUs) => happeningAt(run, atUs) === undefined)).toEqual([]);
  expect(happeningAt(run, recording.startUs + 1e6)).toMatch(/m1.*killed/);
});
