// A client of etcd's JSON gateway, without retries or balancing.

/** @throws Error if the call fails or times out */
export async function call(member, path, body, timeoutMs = 3000) {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`${member.url}/v3/${path}`, request);
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.message);
  return answer;
}

/** A lease with one key. It tracks the time until which etcd guarantees to keep the lease. */
export class Lease {
  /** Counted from when the last acknowledged renewal was sent, so a slow machine can only make it earlier. */
  promisedUntilMs = 0;

  constructor(id, ttlSec) {
    this.id = id;
    this.ttlSec = ttlSec;
    this.key = btoa(`lease-${id}`);
  }

  async grant(member) {
    await call(member, 'lease/grant', { ID: this.id, TTL: this.ttlSec });
    await call(member, 'kv/put', { key: this.key, lease: this.id });
    return this;
  }

  /** @returns whether the member has acknowledged the renewal */
  async renew(member, timeoutMs) {
    const sentMs = performance.now();
    const { result } = await call(member, 'lease/keepalive', { ID: this.id }, timeoutMs).catch(() => ({}));
    if (!(result?.TTL > 0)) return false;
    this.promisedUntilMs = Math.max(this.promisedUntilMs, sentMs + 1000 * result.TTL);
    return true;
  }

  /** @param member a member that has stored the key. @returns how much too early the key was deleted, or 0 if it still exists */
  async earlyMs(member) {
    const { kvs } = await call(member, 'kv/range', { key: this.key, serializable: true });
    return kvs === undefined ? Math.max(0, Math.floor(this.promisedUntilMs - performance.now())) : 0;
  }
}
