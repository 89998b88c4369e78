// Our cluster is only quiet if it changes its leader at most once.

/** @type {import('etcdsim').Invariant} */
export default {
  property: 'Quiet Cluster',
  meaning: 'the first leader stays the only one',
  start(view) {
    let first;
    return {
      before(event) {
        if (event.kind !== 'committed' || event.index > view.member(event.member).commitIndex) return undefined;
        return `${event.member} commits ${event.index} again`;
      },
      after({ kind, member, cause }) {
        if (kind === 'stepped-down' && typeof cause.kind !== 'string') return 'nobody knows why';
        if (kind !== 'became-leader') return undefined;
        first ??= member;
        return member === first ? undefined : `${member} leads after ${first}`;
      },
    };
  },
};
