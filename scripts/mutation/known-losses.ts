// The mechanical changes that the last full measurement of check-power found and today's search does not, each with the reason.
// Empty this list after a full measurement.

export const KNOWN_LOSSES: Readonly<Record<string, string>> = {
  '0c37e48b': 'a leader that drops concurrent proposals is now reported only as a slow recovery',
  '0aa564e8': 'appends that carry too few entries are found only with about half of the seeds',
  '0e21d30a': 'a broken choice of the state to send in a snapshot is found with four of five seeds',
};
