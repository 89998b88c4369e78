/*
 * Looks up the traffic that is in flight in any time window of a recorded run, fast enough for every frame of an
 * animation.
 * A *way* is one trip across the network: of a Raft message, of a client's request, or of its response. The recording
 * stores messages and requests as tables of columns, in which NaN is the time of something that never happened.
 */
import { type Attempt, attemptsOf } from '../../run/recording/attempts.ts';
import { Spans } from '../../run/recording/lookup.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { type MessageKind, messageWords } from './message-words.ts';

/** A sender or receiver. */
export interface WayPoint {
  readonly kind: 'member' | 'client';
  /** Index among the members or apiservers. */
  readonly number: number;
}

/** One trip of a Raft message, a request or a response. */
export interface Way {
  /** Unique within a run: `m` (message), `r` (request) or `a` (response), followed by the message's row or the attempt's key. */
  readonly key: string;
  readonly from: WayPoint;
  readonly to: WayPoint;
  readonly sentUs: number;
  /** NaN: it never arrives. */
  readonly arrivedUs: number;
  /** When it was lost; NaN if it was not. */
  readonly lostUs: number;
  /** How long this way takes if nothing holds it up. */
  readonly usualUs: number;
  readonly kind: MessageKind | 'request' | 'answer';
  /** A few words to show beside the moving dot; `sentence` is the full description. */
  readonly label: string;
  readonly sentence: string;
  /** Ways of a higher rank are labelled first. */
  readonly rank: number;
}

const MAX_CACHED = 3000;

/** An interval index over a run's messages and requests. */
export class Ways {
  private readonly recording: Recording;
  private readonly messages: Spans;
  private readonly requests: Spans;
  private readonly delays: LinkDelays;
  /** The apiserver of each client by its index in `requests.clients`; -1 for others. */
  private readonly apiservers: readonly number[];

  /** Recently built ways, by key. During playback, most are needed again in the next frame. */
  private readonly cache = new Map<string, Way>();

  constructor(recording: Recording) {
    this.recording = recording;
    const { messages, requests } = recording;
    this.apiservers = requests.clients.map((name) => Number(/^apiserver(\d+)/.exec(name)?.[1] ?? 0) - 1);
    this.delays = new LinkDelays(recording, this.apiservers);
    const { sentUs, arrivedUs, droppedUs, from, to } = messages.columns;
    const visibleUntilUs = arrivedUs.map((arrived, row) => {
      if (!Number.isNaN(arrived)) return arrived;
      const half = this.delays.between(from[row]!, to[row]!) / 2;
      // A lost message is seen to stop half-way, and its mark stays for as long again.
      return Math.max(droppedUs[row]!, sentUs[row]! + half) + half;
    });
    this.messages = new Spans(sentUs, visibleUntilUs);
    this.requests = new Spans(requests.columns.issuedUs, requests.columns.endedUs);
  }

  /** The typical one-way delay between members. */
  get typicalUs(): number {
    return this.delays.typicalUs;
  }

  /** The messages between members that are on their way at some time from `sinceUs` to `untilUs`, the latest first. */
  between(sinceUs: number, untilUs: number, maxCount: number): Way[] {
    return this.messages
      .during(sinceUs, untilUs, maxCount)
      .map((row) => this.cache.get(`m${row}`) ?? this.addToCache(this.message(row)));
  }

  /**
   * The requests and responses in flight from `sinceUs` to `untilUs`, and each apiserver's number of open requests at
   * `untilUs`.
   */
  ofClients(sinceUs: number, untilUs: number, maxCount: number): { readonly ways: Way[]; readonly waiting: number[] } {
    const { columns, eachStandsFor = 1 } = this.recording.requests;
    const waiting = Array.from({ length: Math.max(0, ...this.apiservers) + 1 }, () => 0);
    const ways: Way[] = [];
    for (const row of this.requests.during(sinceUs, untilUs)) {
      const client = this.apiservers[columns.client[row]!]!;
      if (client < 0) continue;
      if (!(columns.endedUs[row]! <= untilUs)) waiting[client]! += columns.error[row] === -1 ? eachStandsFor : 1;
      if (ways.length >= maxCount) continue;
      for (const attempt of attemptsOf(this.recording, row)) {
        if (attempt.sentUs > untilUs) break;
        const way = this.cache.get(`r${attempt.key}`) ?? this.addToCache(this.request(row, attempt));
        const goneUs = Number.isNaN(way.arrivedUs) ? way.lostUs + way.usualUs / 2 : way.arrivedUs;
        if (goneUs > sinceUs) ways.push(way);
        // The client does not wait for the response to a cancelled hedge, so its arrival is not recorded.
        const isAwaited = attempt.isDeciding || attempt.failedUs > sinceUs;
        if (isAwaited && attempt.executedUs <= untilUs) {
          ways.push(this.cache.get(`a${attempt.key}`) ?? this.addToCache(this.response(row, attempt)));
        }
      }
    }
    return { ways, waiting };
  }

  private addToCache(way: Way): Way {
    if (this.cache.size === MAX_CACHED) this.cache.clear();
    this.cache.set(way.key, way);
    return way;
  }

  private message(row: number): Way {
    const { columns } = this.recording.messages;
    const [from, to, sentUs, arrivedUs] = [
      columns.from[row]!,
      columns.to[row]!,
      columns.sentUs[row]!,
      columns.arrivedUs[row]!,
    ];
    const usualUs = this.delays.between(from, to);
    return {
      key: `m${row}`,
      from: { kind: 'member', number: from },
      to: { kind: 'member', number: to },
      sentUs,
      arrivedUs,
      lostUs: Number.isNaN(arrivedUs) ? Math.max(columns.droppedUs[row]!, sentUs + usualUs / 2) : Number.NaN,
      usualUs,
      ...messageWords(this.recording, row),
    };
  }

  private request(row: number, { key, member, sentUs, receivedUs, isHedge }: Attempt): Way {
    const { columns, kinds } = this.recording.requests;
    const client = this.apiservers[columns.client[row]!]!;
    const usualUs = this.delays.toMember(client, member);
    const kind = kinds[columns.kind[row]!]!;
    return {
      key: `r${key}`,
      from: { kind: 'client', number: client },
      to: { kind: 'member', number: member },
      sentUs,
      arrivedUs: receivedUs,
      lostUs: Number.isNaN(receivedUs) ? sentUs + usualUs / 2 : Number.NaN,
      usualUs,
      kind: 'request',
      label: isHedge ? 'hedge' : kind,
      sentence: `A ${isHedge ? 'hedge' : 'request'} (${kind}) goes to ${this.recording.members[member]}.`,
      rank: 1,
    };
  }

  private response(row: number, { key, member, executedUs, failedUs }: Attempt): Way {
    const { columns, kinds } = this.recording.requests;
    const client = this.apiservers[columns.client[row]!]!;
    return {
      key: `a${key}`,
      from: { kind: 'member', number: member },
      to: { kind: 'client', number: client },
      sentUs: executedUs,
      arrivedUs: failedUs >= 0 ? failedUs : columns.endedUs[row]!,
      lostUs: Number.NaN,
      usualUs: this.delays.toClient(client, member),
      kind: 'answer',
      label: 'response',
      sentence: `${this.recording.members[member]} responds to a request (${kinds[columns.kind[row]!]}).`,
      rank: 1,
    };
  }
}

/** The delay that is assumed if the run has no traffic to measure it from. */
const UNKNOWN_US = 1000;

/** The shortest observed one-way delay of each link. A link's key is (sending member or apiserver) * memberCount + member. */
class LinkDelays {
  private readonly memberCount: number;
  private readonly members: Float64Array;
  private readonly requestUs = new Map<number, number>();
  private readonly responseUs = new Map<number, number>();

  /** @param apiservers the apiserver of each client, or -1 */
  constructor({ members, messages, requests }: Recording, apiservers: readonly number[]) {
    this.memberCount = members.length;
    const { sentUs, arrivedUs, from, to } = messages.columns;
    const shortest = new Float64Array(this.memberCount ** 2).fill(Number.POSITIVE_INFINITY);
    for (let row = 0; row < sentUs.length; row++) {
      const way = from[row]! * this.memberCount + to[row]!;
      const travelUs = arrivedUs[row]! - sentUs[row]!;
      if (travelUs < shortest[way]!) shortest[way] = travelUs;
    }

    // A link without traffic gets the shortest delay of any link.
    const minUs = Math.min(...shortest);
    const fallbackUs = minUs === Number.POSITIVE_INFINITY ? UNKNOWN_US : minUs;
    this.members = shortest.map((us) => Math.max(1, us === Number.POSITIVE_INFINITY ? fallbackUs : us));
    const { columns } = requests;
    for (let row = 0; row < columns.sentUs.length; row++) {
      const way = apiservers[columns.client[row]!]! * this.memberCount + columns.member[row]!;
      keepMinimum(this.requestUs, way, columns.receivedUs[row]! - columns.sentUs[row]!);
      keepMinimum(this.responseUs, way, columns.endedUs[row]! - columns.executedUs[row]!);
    }
  }

  /** From one member to another, µs. */
  between(from: number, to: number): number {
    return this.members[from * this.memberCount + to]!;
  }

  /** The median, over all pairs of different members, of the shortest one-way delay. */
  get typicalUs(): number {
    const times = this.members.filter((_, way) => way % this.memberCount !== Math.floor(way / this.memberCount)).sort();
    return times[Math.floor(times.length / 2)] ?? UNKNOWN_US;
  }

  toMember(client: number, member: number): number {
    return this.requestUs.get(client * this.memberCount + member) ?? UNKNOWN_US;
  }

  toClient(client: number, member: number): number {
    return this.responseUs.get(client * this.memberCount + member) ?? UNKNOWN_US;
  }
}

function keepMinimum(times: Map<number, number>, way: number, travelUs: number): void {
  // A response that was made after the client had given up has a negative time.
  if (travelUs > 0 && !(travelUs >= (times.get(way) ?? Number.POSITIVE_INFINITY))) times.set(way, travelUs);
}
