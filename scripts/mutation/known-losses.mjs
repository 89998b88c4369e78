// The mechanical changes that the last full measurement of check-power found and today's search does not, each with the reason.
// Empty this list after a full measurement.

export const KNOWN_LOSSES = {
  '0c37e48b': 'a leader that drops concurrent proposals is now reported only as a slow recovery',
};
