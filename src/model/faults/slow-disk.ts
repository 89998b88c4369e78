import { meanUs } from '../../engine/index.ts';
import { fault } from './fault.ts';

export const slowDisk = fault({
  name: 'slow-disk',
  summary: "each of a member's fsyncs takes `factor` times as long, plus `extra`",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ["{target}'s [disk takes] {extra} longer", "{target}'s [disk takes] {factor} times as long"],
  explanation: 'every write to its disk has a higher latency',
  example: { extra: '100ms' },
  options: {
    factor: { type: 'number', above: 0, max: 1e6, default: 1, help: 'multiplier for the duration of every fsync' },
    extra: { type: 'duration', default: '0ms', help: 'latency added to every fsync on top of that' },
  },
  effect: 'degraded',
  stallUs: ({ config }, { factor, extraUs }) => Math.round(meanUs(config.disk.fsync) * factor + extraUs),
  endedBy: 'replacement',
  words: {
    noun: "{target}'s slow disk",
    present: "{target}'s disk becomes slow",
    past: "{target}'s disk became slow",
    lasted: "{target}'s disk was slow",
    ends: "{target}'s disk is as fast as before",
    mark: 'writes slowly',
    endMark: 'is fast again',
  },
  inject: (_env, target, { factor, extraUs }) => target.disturb({ fsyncFactor: factor, fsyncExtraUs: extraUs }),
});
