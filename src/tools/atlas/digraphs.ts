/* Enumerates the partial network partitions of a small cluster, as directed graphs of the links that still work. */

/** Which members hear which: `edges[i][j]` means that messages from member i reach member j. The diagonal is true. */
export interface Digraph {
  /** For example `3-7` for the seventh graph of three members, or `5-partial`. */
  readonly name: string;
  readonly members: number;
  readonly edges: readonly (readonly boolean[])[];
  /** Members that may lead before the links are cut, counted from 1; default: each in turn. */
  readonly leaders?: readonly number[];
}

type Pair = readonly [number, number];

/**
 * Every connected directed graph with this number of members, counted up to isomorphism: graphs that differ only in the
 * numbering of the members are the same.
 *
 * Connected means weakly: every two members are joined by a path if the direction of links is ignored. There are 13 graphs
 * of 3 members and 199 of 4. Source: OEIS A003085.
 */
export function connectedDigraphs(members: number): Digraph[] {
  const ids = Array.from({ length: members }, (_, i) => i);
  const pairs = ids.flatMap((i) => ids.flatMap((j): Pair[] => (i === j ? [] : [[i, j]])));
  // A graph is a bit mask over `pairs`. For each renumbering of the members, this lists where each bit moves.
  const relabelings = permutations(members).map((to) =>
    pairs.map(([i, j]) => pairs.findIndex(([from, other]) => from === to[i] && other === to[j])),
  );
  const graphs: Digraph[] = [];
  for (let mask = 0; mask < 2 ** pairs.length; mask++) {
    if (!isCanonical(mask, relabelings)) continue;
    const edges = edgesOf(
      members,
      pairs.filter((_, bit) => (mask >> bit) & 1),
    );
    if (isConnected(edges)) graphs.push({ name: `${members}-${graphs.length + 1}`, members, edges });
  }
  return graphs;
}

/** A graph with links in both directions between these pairs, counted from 1. */
export function undirected(name: string, members: number, pairs: readonly Pair[]): Digraph {
  const links = pairs.flatMap(([a, b]): Pair[] => [
    [a - 1, b - 1],
    [b - 1, a - 1],
  ]);
  return { name, members, edges: edgesOf(members, links) };
}

function edgesOf(members: number, links: readonly Pair[]): boolean[][] {
  const edges = Array.from({ length: members }, (_, i) => Array.from({ length: members }, (_, j) => i === j));
  for (const [i, j] of links) edges[i]![j] = true;
  return edges;
}

/** `1-2 1>3`: members 1 and 2 hear each other, and 3 hears 1. */
export function describeEdges({ members, edges }: Digraph): string {
  const words: string[] = [];
  for (let i = 0; i < members; i++) {
    for (let j = i + 1; j < members; j++) {
      if (edges[i]![j] && edges[j]![i]) words.push(`${i + 1}-${j + 1}`);
      else if (edges[i]![j]) words.push(`${i + 1}>${j + 1}`);
      else if (edges[j]![i]) words.push(`${j + 1}>${i + 1}`);
    }
  }
  return words.join(' ');
}

/** The members, counted from 1, that exchange messages in both directions with a majority, themselves included. */
export function ableToLead({ members, edges }: Digraph): number[] {
  return edges.flatMap((row, i) => {
    const peers = row.filter((heard, j) => heard && edges[j]![i]).length;
    return peers > members / 2 ? [i + 1] : [];
  });
}

/** A mask has one bit per directed link. Of all isomorphic graphs, the one with the smallest mask is canonical. */
function isCanonical(mask: number, relabelings: readonly (readonly number[])[]): boolean {
  return relabelings.every((relabeling) => {
    let renamed = 0;
    for (let bit = 0; bit < relabeling.length; bit++) if ((mask >> bit) & 1) renamed |= 1 << relabeling[bit]!;
    return renamed >= mask;
  });
}

function isConnected(edges: readonly (readonly boolean[])[]): boolean {
  const reached = new Set([0]);
  // A set also iterates over what is added meanwhile.
  for (const at of reached) {
    edges.forEach((row, next) => {
      if (edges[at]![next] || row[at]) reached.add(next);
    });
  }
  return reached.size === edges.length;
}

function permutations(count: number): number[][] {
  if (count === 0) return [[]];
  return permutations(count - 1).flatMap((shorter) =>
    Array.from({ length: count }, (_, index) => [...shorter.slice(0, index), count - 1, ...shorter.slice(index)]),
  );
}
