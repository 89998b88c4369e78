/** A cluster with a workload and faults, and what its verdict must and must not say. */
export interface Situation {
  readonly name: string;
  readonly text: string;
  readonly faults: readonly string[];
  readonly says: readonly RegExp[];
}

const FRAME = `
name: situation
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
allow-quorum-loss: true
`;
export const load = (workload: string, { members = 3, after = 25, more = '' } = {}): string =>
  `${FRAME.replace('m1 }', `m1, members: ${members}${more} }`)}workload: ${workload}\nstop: { after: ${after}s }\n`;
export const open = (operations: string): string =>
  load(`{ kind: open-loop, operations: ${operations}, rate: 40/s, count: 600 }`);
export const PUTS = '{ kind: open-loop, operations: put, rate: 40/s, count: 600 }';
export const puts = (members = 3, more = ''): string => load(PUTS, { members, more });
export const tool = (flags: string): string => load(`{ kind: benchmark-${flags}, clients: 4, conns: 4 }`);
export const KUBERNETES = load('{ kind: kubernetes, nodes: 20 }', { after: 40 }).replace('delay: 5ms', 'delay: 0ms');
export const START = load('{ kind: kube-apiserver-init }', { after: 300 }).replace('delay: 5ms', 'delay: 0ms');
export const BIG = ', prefill: { size: 300MB, keys: 20000 }';

export const of = (name: string, text: string, faults: readonly string[], ...says: readonly RegExp[]): Situation => ({
  ...{ name, text, faults, says },
});
