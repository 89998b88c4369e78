import { describe, expect, test } from 'vitest';
import { storyOf } from '../../src/explain/why/story.ts';
import { addressOf, embedCode, parseEmbed } from '../../src/page/embed/embed.ts';
import { decisiveSeconds, framesOf } from '../../src/page/share/decisive-seconds.ts';
import { reachOf, webAddress } from '../../src/page/share/reach.ts';
import { recorded } from './recorded.ts';

test.each([
  ['file:///tmp/index.html', 'disk'],
  ['content://downloads/1', 'disk'],
  ['http://127.0.0.1:8379/', 'computer'],
  ['http://localhost/', 'computer'],
  ['http://[::1]:8379/', 'computer'],
  ['http://192.168.1.7:8379/', 'network'],
  ['http://172.20.0.1/', 'network'],
  ['http://laptop.local/', 'network'],
  ['https://example.org/etcdsim/', 'web'],
  ['https://10.example.org/', 'web'],
])('a link to %s has the reach "%s"', (address, reach) => {
  expect(reachOf(address)).toBe(reach);
});

test('only a valid web URL is accepted as the address of a hosted playground', () => {
  expect(webAddress(' https://example.org/a.html#/run/2abc ')).toBe('https://example.org/a.html');
  for (const typed of ['', 'example.org', 'ftp://example.org', 'https://', 'https://a b']) {
    expect(webAddress(typed)).toBeUndefined();
  }
});

describe('an embed', () => {
  test('is parsed from both generated and hand-written URLs', () => {
    const embed = { shows: 'errors', source: '2a-_b', drag: 'faults[0].at', theme: 'dark' } as const;
    expect(parseEmbed(addressOf(embed))).toEqual(embed);
    expect(parseEmbed('errors/2a-_b?theme=dark&drag=faults[0].at')).toEqual(embed);
    expect(addressOf(parseEmbed('cluster/hello?theme=pink'))).toBe('cluster/hello');
  });

  test('escapes the URL and the title in its HTML code', () => {
    const code = embedCode('https://example.org/#/embed/a/b?drag=c&theme=dark', {
      title: 'Is "<1 s" enough?',
      heightPx: 9,
    });
    expect(code).toContain('drag=c&amp;theme=dark" title="Is &quot;&lt;1 s&quot; enough?"');
  });
});

describe('the decisive excerpt of a run', () => {
  const TEXT = `name: test
cluster: { leader: m1 }
network: { members: { egress: { delay: 10ms } } }
workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 1s }
stop: { after: 9s }
`;
  function secondsOf(faults: string) {
    const run = recorded(`${TEXT}faults: ${faults}\n`);
    const { recording } = run;
    const seconds = decisiveSeconds(run, { story: storyOf(recording), travelUs: 10_000, nowUs: recording.startUs });
    const framesS = framesOf(seconds, 30).map((atUs) => (atUs - recording.startUs) / 1e6);
    expect(framesS).toEqual([...new Set(framesS)].sort((a, b) => a - b));
    return { kinds: seconds.events.map(({ moment }) => moment?.kind), fromSec: framesS[0]!, toSec: framesS.at(-1)! };
  }

  test('lasts from the harmful fault until a new leader is elected', () => {
    const { kinds, fromSec, toSec } = secondsOf(
      '[{ at: 1s, action: pause, target: m2, for: 200ms }, { at: 4s, action: crash, target: m1 }]',
    );
    expect([kinds[0], kinds.at(-1)]).toEqual(['fault-struck', 'became-leader']);
    expect(fromSec).toBeCloseTo(3.95);
    expect(toSec).toBeGreaterThan(5);
    expect(toSec).toBeLessThan(7);
  });

  test('covers the whole fault if there is no election', () => {
    const { fromSec, toSec } = secondsOf('[{ at: 2s, action: slow-disk, target: m2, extra: 300ms, for: 3s }]');
    expect([fromSec, toSec]).toEqual([expect.closeTo(1.95), expect.closeTo(5.05)]);
  });

  test('covers a short period in the middle if there are no faults', () => {
    expect(secondsOf('[]')).toEqual({ kinds: [], fromSec: expect.closeTo(4.5, 0), toSec: expect.closeTo(4.7, 0) });
  });
});
