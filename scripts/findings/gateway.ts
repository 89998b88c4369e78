// A client of etcd's JSON gateway, without retries or balancing.

/** A member, or anything else that serves the gateway. */
export interface Endpoint {
  readonly url: string;
}

interface ListedMember {
  readonly ID: string;
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

/** The fields of all responses in one type; a response has only those of its path. 64-bit numbers are decimal strings. */
export interface GatewayResponse {
  readonly header: { readonly revision: string };
  /** Absent if no key was found. */
  readonly kvs?: readonly { readonly value: string; readonly mod_revision: string }[];
  readonly ID: string;
  readonly TTL: string;
  /** The first message of a stream of renewals. It has no TTL if the lease is gone. */
  readonly result?: { readonly TTL?: string };
  readonly member: ListedMember;
  readonly members: readonly ListedMember[];
  /** The text of an error. */
  readonly message: string;
}

/** @throws Error if the call fails or times out */
export async function call(member: Endpoint, path: string, body: object, timeoutMs = 3000): Promise<GatewayResponse> {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`${member.url}/v3/${path}`, request);
  const answer: GatewayResponse = JSON.parse(await response.text());
  if (!response.ok) throw new Error(answer.message);
  return answer;
}

/** A lease with one key. It tracks the time until which etcd guarantees to keep the lease. */
export class Lease {
  readonly id: number;
  readonly ttlSec: number;
  private readonly key: string;
  /** Counted from when the last acknowledged renewal was sent, so a slow machine can only make it earlier. */
  promisedUntilMs = 0;

  constructor(id: number, ttlSec: number) {
    this.id = id;
    this.ttlSec = ttlSec;
    this.key = btoa(`lease-${id}`);
  }

  async grant(member: Endpoint): Promise<this> {
    await call(member, 'lease/grant', { ID: this.id, TTL: this.ttlSec });
    await call(member, 'kv/put', { key: this.key, lease: this.id });
    return this;
  }

  /** @returns whether the member has acknowledged the renewal */
  async renew(member: Endpoint, timeoutMs?: number): Promise<boolean> {
    const sentMs = performance.now();
    const response = await call(member, 'lease/keepalive', { ID: this.id }, timeoutMs).catch(() => undefined);
    const ttlSec = Number(response?.result?.TTL ?? 0);
    if (ttlSec <= 0) return false;
    this.promisedUntilMs = Math.max(this.promisedUntilMs, sentMs + 1000 * ttlSec);
    return true;
  }

  /** @param member a member that has stored the key. @returns how much too early the key was deleted, or 0 if it still exists */
  async earlyMs(member: Endpoint): Promise<number> {
    const { kvs } = await call(member, 'kv/range', { key: this.key, serializable: true });
    return kvs === undefined ? Math.max(0, Math.floor(this.promisedUntilMs - performance.now())) : 0;
  }
}
