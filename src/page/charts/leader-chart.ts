import { rect, text } from '@observablehq/plot';
import { sum } from 'd3-array';
import { millisecondsText } from '../../words/duration.js';
import { memberColor } from '../member-color.js';
import type { Chart } from './chart.js';
import { leaderless, leaderships } from './leadership.js';

/** Who led the cluster, with terms, and the times without a leader. */
export const leaderChart: Chart = {
  name: 'leader',
  title: 'Leader',
  unit: '',
  byMember: undefined,
  height: 18,
  relevance: () => 'first',
  highest: () => undefined,

  marks({ run, width, endS }) {
    const { recording } = run;
    const stretches = leaderships(recording).map((each) => ({ ...each, color: memberColor(each.member) }));
    const roomy = stretches.filter(({ fromS, toS }) => ((toS - fromS) / endS) * width > 26);
    return [
      rect(stretches, { x1: 'fromS', x2: 'toS', fill: 'color', rx: 3, insetRight: 1 }),
      text(roomy, {
        x: 'fromS',
        text: ({ member, term, fromS, toS }) =>
          ((toS - fromS) / endS) * width > 90
            ? `${recording.members[member]}, term ${term}`
            : recording.members[member]!,
        textAnchor: 'start',
        dx: 7,
        frameAnchor: 'middle',
        fill: 'var(--card)',
        fontWeight: 600,
        fontSize: 11.5,
      }),
    ];
  },

  summary({ recording }) {
    const parts = leaderships(recording).map(
      ({ member, term, fromS, toS }) =>
        `${recording.members[member]} led in term ${term} from ${fromS.toFixed(1)} to ${toS.toFixed(1)} s`,
    );
    const withoutMs = sum(leaderless(recording), ({ fromS, toS }) => (toS - fromS) * 1000);
    const without = withoutMs > 0 ? ` No member led for ${millisecondsText(withoutMs)}.` : '';
    return `${parts.join('; ') || 'Nobody led'}.${without}`;
  },

  finder({ run, width, endS }) {
    const { recording } = run;
    const led = leaderships(recording);
    const gaps = leaderless(recording);
    return ({ x }) => {
      const atS = (x / width) * endS;
      const isHere = ({ fromS, toS }: { fromS: number; toS: number }) => fromS <= atS && atS < toS;
      const leader = led.find(isHere);
      const gap = gaps.find(isHere);
      if (leader !== undefined)
        return { x, y: 0, text: `${recording.members[leader.member]} leads in term ${leader.term}` };
      return gap && { x, y: 0, text: `no leader for ${millisecondsText((gap.toS - gap.fromS) * 1000)}` };
    };
  },
};
