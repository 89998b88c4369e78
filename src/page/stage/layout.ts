/** A point or a vector, in pixels. */
export interface Spot {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Something with an area around its middle. */
export interface Area extends Spot, Size {}

/** Where everything stands on the stage, in pixels. */
export interface Layout extends Size {
  /** Radius of a member's circle. */
  readonly radius: number;
  readonly members: readonly Spot[];
  /** On which side of its circle the description of each member stands. */
  readonly sides: readonly Side[];
  /** Whether there is room for everything about a member. */
  readonly isRoomy: boolean;
  /** The middle of each apiserver's box. */
  readonly clients: readonly Spot[];
  readonly clientSize: Size;
  readonly zones: readonly ZoneArea[];
  readonly distances: readonly DistanceText[];
}

export type Side = 'left' | 'right' | 'above' | 'below';

interface ZoneArea extends Area {
  readonly name: string;
}

/** How long a message and its response take between two places. */
export interface DistanceText extends Spot {
  readonly text: string;
  readonly anchor: 'start' | 'middle';
}

/** What a lesson wants of the stage. */
export interface StageLook {
  /** Whether there are only the members: no apiserver, and no squares for their logs. */
  readonly isBare?: boolean | undefined;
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

/** What has to be placed. */
export interface Cast {
  /** Names of the members' hosts. */
  readonly members: readonly string[];
  /** Names of the apiservers' hosts. If they are `stacked`, each apiserver shares the host of a member. */
  readonly clients: readonly string[];
  readonly isStacked: boolean;
  /** By host names, µs. */
  readonly roundTrip: (one: string, other: string) => number;
  /** Undefined for a host outside all zones. */
  readonly zoneOf: (host: string) => string | undefined;
  /** Zones that are drawn even if they have no host. */
  readonly zones: readonly string[];
  /** By zone names, µs. */
  readonly zoneRoundTrip: (one: string, other: string) => number;
  readonly size: Size;
  /** Whether the stage stands on a phone. */
  readonly isNarrow: boolean;
  /** Whether members are large, with their terms and logs. */
  readonly isRoomy: boolean;
}
