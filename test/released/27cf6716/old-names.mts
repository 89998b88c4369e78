import { invariant, type MemberEvent, PlugInUse, parseScenario, variant } from 'etcdsim';

const isTrouble = (event: MemberEvent): boolean => event.kind === 'out-of-memory';
export default invariant({
  property: 'No OOM',
  meaning: 'no member runs out of memory',
  start: () => ({ after: (event) => (isTrouble(event) ? `${event.member} ran out of memory` : undefined) }),
});

const { plugIns } = parseScenario('{ name: x, workload: { kind: idle }, stop: { after: 1s } }', {
  plugIns: [variant({ name: 'own', summary: 'as etcd', decisions: { electionTimeoutUs: (_member, { etcd }) => etcd } })],
});
new PlugInUse(plugIns).variant({ name: 'own', options: {} }).conduct();
