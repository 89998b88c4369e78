import { max, min, range } from 'd3-array';
import { expect, test } from 'vitest';
import { Simulator } from '../../../../../src/engine/index.ts';
import { type NodePool, SiblingPlacement } from '../../../../../src/model/workload/kubernetes/controllers/placement.ts';

function nodesOf(count: number, isReady: NodePool['isReady'] = () => true): NodePool {
  return { count, isReady, draws: new Simulator(1).streams.stream('placement') };
}

/** Places `count` new pods. @returns their nodes */
const place = (placement: SiblingPlacement, count: number, prefix = 'pod'): (number | undefined)[] =>
  range(count).map((i) => placement.choose(`${prefix}-${i}`));

const countsOf = (chosen: readonly (number | undefined)[], nodes: number): number[] =>
  range(nodes).map((node) => chosen.filter((each) => each === node).length);

test('each sibling goes to a node with the fewest siblings', () => {
  const chosen = place(new SiblingPlacement(nodesOf(7)), 30);
  for (const length of range(1, 31)) {
    const counts = countsOf(chosen.slice(0, length), 7);
    expect(max(counts)! - min(counts)!).toBeLessThanOrEqual(1);
  }
});

test('ties are broken at random: all orders of three nodes are about equally frequent', () => {
  const nodes = nodesOf(3);
  const orders = range(1200).map(() => place(new SiblingPlacement(nodes), 3).join());
  const counts = [...new Set(orders)].map((order) => orders.filter((each) => each === order).length);
  expect(counts).toHaveLength(6);
  // 200 are expected, with a standard deviation of 13.
  for (const count of counts) expect(Math.abs(count - 200)).toBeLessThan(45);
});

test('siblings that are already bound count, and removed ones do not', () => {
  const placement = new SiblingPlacement(nodesOf(3));
  for (const [i, node] of [0, 0, 1, 1, 2, 2].entries()) placement.set(`old-${i}`, node);
  placement.remove('old-2');
  expect(placement.choose('new')).toBe(1);
});

test('a pod whose binding is retried counts only once', () => {
  const placement = new SiblingPlacement(nodesOf(2));
  const first = placement.choose('first')!;
  expect(range(5).map(() => placement.choose('second'))).toEqual(range(5).map(() => 1 - first));
});

test('a NotReady node gets no pod, and catches up when it is Ready again', () => {
  let isBack = false;
  const placement = new SiblingPlacement(nodesOf(3, (node) => node !== 0 || isBack));
  expect(countsOf(place(placement, 6), 3)).toEqual([0, 3, 3]);
  isBack = true;
  expect(place(placement, 3, 'later')).toEqual([0, 0, 0]);
});

test('without a Ready node there is no choice, and the pods are still spread afterwards', () => {
  let isBack = false;
  const placement = new SiblingPlacement(nodesOf(4, () => isBack));
  expect(place(placement, 9)).toEqual(range(9).map(() => undefined));
  isBack = true;
  expect(countsOf(place(placement, 4), 4)).toEqual([1, 1, 1, 1]);
});

test.each([3, 5000, 20_000])(
  'placing %i siblings on 5000 nodes, a third of them NotReady, looks at few nodes per pod',
  (pods) => {
    let looks = 0;
    const isReady = (node: number): boolean => {
      looks++;
      return node % 3 > 0;
    };
    place(new SiblingPlacement(nodesOf(5000, isReady)), pods);
    expect(looks / pods).toBeLessThan(5);
  },
);
