/*
 * The types for laying out the *stage*, the page's drawing of the cluster: members as labelled circles, apiservers
 * (*clients*) as boxes, and zones as rectangles around them.
 */

/** A point or a vector, in pixels. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A rectangle whose x and y are its centre. */
export interface Area extends Point, Size {}

/** Where everything stands on the stage, in pixels. */
export interface Layout extends Size {
  /** Radius of a member's circle. */
  readonly radius: number;
  readonly members: readonly Point[];
  /** On which side of its circle the description of each member stands. */
  readonly sides: readonly Side[];
  /** Whether members are drawn large, with their terms and logs. */
  readonly isRoomy: boolean;
  /** The middle of each apiserver's box. */
  readonly clients: readonly Point[];
  readonly clientSize: Size;
  readonly zones: readonly ZoneArea[];
  readonly distances: readonly DistanceText[];
}

export type Side = 'left' | 'right' | 'above' | 'below';

interface ZoneArea extends Area {
  readonly name: string;
}

/** A label that gives the network delay between hosts, such as `40 ms RTT`. */
export interface DistanceText extends Point {
  readonly text: string;
  readonly anchor: 'start' | 'middle';
}

/** Display options with which a lesson simplifies the stage or highlights a part of it. */
export interface StageLook {
  /** Whether there are only the members: no apiserver, and no squares for their logs. */
  readonly isBare?: boolean | undefined;
  /** Whether there is no apiserver, as for the Raft core. */
  readonly lacksClients?: boolean | undefined;
  /** Whether members stay large in a tight box, because the text is about their logs and terms. */
  readonly staysLarge?: boolean | undefined;
  /** What is marked, because the text is about it. */
  readonly pointsAt?: 'clients' | 'log' | undefined;
  /** What is left out, because it has not been explained yet or would reveal an answer. */
  readonly hides?: readonly Hidden[] | undefined;
  /** Zones that are always drawn, even if they have no host. */
  readonly zones?: readonly string[] | undefined;
}

/** `countdown` is the election timer as a number, and `ring` is the same timer as an arc. */
export type Hidden = 'term' | 'countdown' | 'ring';

/** The hosts to lay out, and the available space. */
export interface LayoutInput {
  /** Names of the members' hosts. */
  readonly members: readonly string[];
  /** Names of the apiservers' hosts. If they are `stacked`, each apiserver shares the host of a member. */
  readonly clients: readonly string[];
  readonly isStacked: boolean;
  /** The RTT between two hosts, µs. */
  readonly roundTrip: (one: string, other: string) => number;
  /** Undefined for a host outside all zones. */
  readonly zoneOf: (host: string) => string | undefined;
  /** Zones that are drawn even if they have no host. */
  readonly zones: readonly string[];
  /** The RTT between two zones, µs. */
  readonly zoneRoundTrip: (one: string, other: string) => number;
  readonly size: Size;
  /** Whether to use the layout for phones. */
  readonly isNarrow: boolean;
  /** Whether members are large, with their terms and logs. */
  readonly isRoomy: boolean;
}
