import { rect, text } from '@observablehq/plot';
import { sum } from 'd3-array';
import { millisecondsText } from '../../words/duration.ts';
import { memberColor } from '../member-color.ts';
import type { Chart } from './chart.ts';
import { leaderless, leaderships } from './leadership.ts';

/** Who led the cluster, with terms, and the times without a leader. */
export const leaderChart: Chart = {
  name: 'leader',
  title: () => 'Leader',
  unit: '',
  byMember: undefined,
  height: 18,
  relevance: () => 'first',
  axisMax: () => undefined,

  marks({ run, width, endSec }) {
    const { recording } = run;
    const bars = leaderships(recording).map((each) => ({ ...each, color: memberColor(each.member) }));

    // A bar of over 26 px is labelled with the leader's name, and a bar of over 90 px with its term too.
    const labelled = bars.filter(({ fromSec, toSec }) => ((toSec - fromSec) / endSec) * width > 26);
    return [
      rect(bars, { x1: 'fromSec', x2: 'toSec', fill: 'color', rx: 3, insetRight: 1 }),
      text(labelled, {
        x: 'fromSec',
        text: ({ member, term, fromSec, toSec }) =>
          ((toSec - fromSec) / endSec) * width > 90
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
      ({ member, term, fromSec, toSec }) =>
        `${recording.members[member]} led in term ${term} from ${fromSec.toFixed(1)} to ${toSec.toFixed(1)} s`,
    );
    const leaderlessMs = sum(leaderless(recording), ({ fromSec, toSec }) => (toSec - fromSec) * 1000);
    const leaderlessText = leaderlessMs > 0 ? ` No member led for ${millisecondsText(leaderlessMs)}.` : '';
    return `${parts.join('; ') || 'Nobody led'}.${leaderlessText}`;
  },

  finder({ run, width, endSec }) {
    const { recording } = run;
    const led = leaderships(recording);
    const gaps = leaderless(recording);
    return ({ x }) => {
      const atSec = (x / width) * endSec;
      const isHere = ({ fromSec, toSec }: { fromSec: number; toSec: number }) => fromSec <= atSec && atSec < toSec;
      const leader = led.find(isHere);
      const gap = gaps.find(isHere);
      if (leader !== undefined)
        return { x, y: 0, text: `${recording.members[leader.member]} leads in term ${leader.term}` };
      return gap && { x, y: 0, text: `no leader for ${millisecondsText((gap.toSec - gap.fromSec) * 1000)}` };
    };
  },
};
