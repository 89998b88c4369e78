import { Spans } from '../../run/recording/lookup.js';
import type { Recording } from '../../run/recording/recording.js';
import { type MessageKind, messageWords } from './message-words.js';

export interface WayPoint {
  readonly kind: 'member' | 'client';
  /** Place among the members or apiservers. */
  readonly number: number;
}

/** The way of a message, a request or a response from one place to another. */
export interface Way {
  /** Differs between all ways of a run. */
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
  /** Short enough to stand beside it. */
  readonly label: string;
  readonly sentence: string;
  /** Ways of a higher rank are labelled first. */
  readonly rank: number;
}

const MAX_KNOWN = 3000;

/** Finds the ways that something is on, without walking over the whole run. */
export class Ways {
  private readonly recording: Recording;
  private readonly messages: Spans;
  private readonly requests: Spans;
  private readonly usual: UsualTimes;
  /** The apiserver of each client by its place in `requests.clients`; -1 for others. */
  private readonly apiservers: readonly number[];

  /** Ways that were asked for lately. While a run plays, most are the same from one picture to the next. */
  private readonly known = new Map<string, Way>();

  constructor(recording: Recording) {
    this.recording = recording;
    const { messages, requests } = recording;
    this.apiservers = requests.clients.map((name) => Number(/^apiserver(\d+)/.exec(name)?.[1] ?? 0) - 1);
    this.usual = new UsualTimes(recording, this.apiservers);
    const { sentUs, arrivedUs, droppedUs, from, to } = messages.columns;
    const gone = arrivedUs.map((arrived, row) => {
      if (!Number.isNaN(arrived)) return arrived;
      const half = this.usual.between(from[row]!, to[row]!) / 2;
      // A lost message is seen to stop half-way, and its mark stays for as long again.
      return Math.max(droppedUs[row]!, sentUs[row]! + half) + half;
    });
    this.messages = new Spans(sentUs, gone);
    this.requests = new Spans(requests.columns.issuedUs, requests.columns.endedUs);
  }

  /** The time that most messages between members need at least, µs. */
  get typicalUs(): number {
    return this.usual.typicalUs;
  }

  /** The messages between members that are on their way at some time from `sinceUs` to `untilUs`, the latest first. */
  between(sinceUs: number, untilUs: number, most: number): Way[] {
    return this.messages
      .during(sinceUs, untilUs, most)
      .map((row) => this.known.get(`m${row}`) ?? this.keep(this.message(row)));
  }

  /** The same for requests and their responses, and the number of requests that each apiserver waits for at `untilUs`. */
  ofClients(sinceUs: number, untilUs: number, most: number): { readonly ways: Way[]; readonly waiting: number[] } {
    const { columns, eachStandsFor = 1 } = this.recording.requests;
    const waiting = Array.from({ length: Math.max(0, ...this.apiservers) + 1 }, () => 0);
    const ways: Way[] = [];
    for (const row of this.requests.during(sinceUs, untilUs)) {
      const client = this.apiservers[columns.client[row]!]!;
      if (client < 0) continue;
      if (!(columns.endedUs[row]! <= untilUs)) waiting[client]! += columns.error[row] === -1 ? eachStandsFor : 1;
      if (ways.length >= most) continue;
      // Not true for NaN: a request without `sentUs` waits for a connection, and one without `executedUs` for its response.
      if (columns.sentUs[row]! <= untilUs) {
        const way = this.known.get(`r${row}`) ?? this.keep(this.request(row, client));
        const goneUs = Number.isNaN(way.arrivedUs) ? way.lostUs + way.usualUs / 2 : way.arrivedUs;
        if (goneUs > sinceUs) ways.push(way);
      }
      const executedUs = columns.executedUs[row]!;
      if (executedUs >= columns.receivedUs[row]! && executedUs <= untilUs) {
        ways.push(this.known.get(`a${row}`) ?? this.keep(this.answer(row, client)));
      }
    }
    return { ways, waiting };
  }

  private keep(way: Way): Way {
    if (this.known.size === MAX_KNOWN) this.known.clear();
    this.known.set(way.key, way);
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
    const usualUs = this.usual.between(from, to);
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

  private request(row: number, client: number): Way {
    const { columns, kinds } = this.recording.requests;
    const member = columns.member[row]!;
    const sentUs = columns.sentUs[row]!;
    const usualUs = this.usual.toMember(client, member);
    // An earlier attempt may have reached another member.
    const hasArrived = columns.receivedUs[row]! >= sentUs;
    const kind = kinds[columns.kind[row]!]!;
    return {
      key: `r${row}`,
      from: { kind: 'client', number: client },
      to: { kind: 'member', number: member },
      sentUs,
      arrivedUs: hasArrived ? columns.receivedUs[row]! : Number.NaN,
      lostUs: hasArrived ? Number.NaN : sentUs + usualUs / 2,
      usualUs,
      kind: 'request',
      label: kind,
      sentence: `A request (${kind}) goes to ${this.recording.members[member]}.`,
      rank: 1,
    };
  }

  private answer(row: number, client: number): Way {
    const { columns, kinds } = this.recording.requests;
    const member = columns.member[row]!;
    return {
      key: `a${row}`,
      from: { kind: 'member', number: member },
      to: { kind: 'client', number: client },
      sentUs: columns.executedUs[row]!,
      arrivedUs: columns.endedUs[row]!,
      lostUs: Number.NaN,
      usualUs: this.usual.toClient(client, member),
      kind: 'answer',
      label: 'response',
      sentence: `${this.recording.members[member]} responds to a request (${kinds[columns.kind[row]!]}).`,
      rank: 1,
    };
  }
}

/** For a way that nothing has travelled, µs. */
const UNKNOWN_US = 1000;

/** The shortest time that anything took on each way. What takes much longer was held up. */
class UsualTimes {
  private readonly count: number;
  private readonly members: Float64Array;
  private readonly there = new Map<number, number>();
  private readonly back = new Map<number, number>();

  /** @param apiservers the apiserver of each client, or -1 */
  constructor({ members, messages, requests }: Recording, apiservers: readonly number[]) {
    this.count = members.length;
    const { sentUs, arrivedUs, from, to } = messages.columns;
    const shortest = new Float64Array(this.count ** 2).fill(Number.POSITIVE_INFINITY);
    for (let row = 0; row < sentUs.length; row++) {
      const way = from[row]! * this.count + to[row]!;
      const travelUs = arrivedUs[row]! - sentUs[row]!;
      if (travelUs < shortest[way]!) shortest[way] = travelUs;
    }
    const least = Math.min(...shortest);
    const instead = least === Number.POSITIVE_INFINITY ? UNKNOWN_US : least;
    this.members = shortest.map((us) => Math.max(1, us === Number.POSITIVE_INFINITY ? instead : us));
    const { columns } = requests;
    for (let row = 0; row < columns.sentUs.length; row++) {
      const way = apiservers[columns.client[row]!]! * this.count + columns.member[row]!;
      shorten(this.there, way, columns.receivedUs[row]! - columns.sentUs[row]!);
      shorten(this.back, way, columns.endedUs[row]! - columns.executedUs[row]!);
    }
  }

  /** From one member to another, µs. */
  between(from: number, to: number): number {
    return this.members[from * this.count + to]!;
  }

  /** The time that most messages between members need at least, µs. */
  get typicalUs(): number {
    const times = this.members.filter((_, way) => way % this.count !== Math.floor(way / this.count)).sort();
    return times[Math.floor(times.length / 2)] ?? UNKNOWN_US;
  }

  toMember(client: number, member: number): number {
    return this.there.get(client * this.count + member) ?? UNKNOWN_US;
  }

  toClient(client: number, member: number): number {
    return this.back.get(client * this.count + member) ?? UNKNOWN_US;
  }
}

function shorten(times: Map<number, number>, way: number, travelUs: number): void {
  // Times of different attempts do not belong together, and may even be negative.
  if (travelUs > 0 && !(travelUs >= (times.get(way) ?? Number.POSITIVE_INFINITY))) times.set(way, travelUs);
}
