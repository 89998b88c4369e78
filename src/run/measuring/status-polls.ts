/**
 * Whether requests of this kind are status polls, which balancers and API servers send. No user waits for a poll, and a member answers
 * it even without a quorum, so the meters of traffic and availability leave polls out.
 */
export function isStatusPoll(kind: string): boolean {
  return kind === STATUS_POLL;
}

export const STATUS_POLL = 'status';
