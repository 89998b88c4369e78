/* The example questions at the top of the playground. Choosing a question runs its scenario. */

/** A question that people have, with a scenario that answers it. */
export interface Question {
  /** Identifies the question in URLs. */
  readonly name: string;
  readonly text: string;
  /** The scenario as YAML. */
  readonly scenario: string;
  /** A second scenario, as YAML, that the first is compared with. */
  readonly pinned?: string;
}

/** The members' egress delay in the questions about a control plane. */
export const ASKED_DELAY_US = 30_000;

const controlPlane = (balancer: string, { faults = '', delayUs = ASKED_DELAY_US } = {}): string => `\
cluster:
  version: "3.6"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: ${delayUs / 1000}ms }

client:
  balancer: ${balancer}

workload:
  kind: kube-apiserver-init
  version: "1.36"
${faults}`;

const LEADER_DIES = `
faults:
  - { at: 20s, action: crash, target: leader }
`;

/** The first one is what a visitor sees first. */
export const QUESTIONS: readonly Question[] = [
  {
    name: 'leader-dies',
    text: 'What happens when the leader dies?',
    scenario: `name: leader-dies\n\n${controlPlane('round-robin', { faults: LEADER_DIES })}`,
  },
  {
    name: 'distance',
    text: 'What does 30 ms one-way delay cost?',
    scenario: `name: distance\n\n${controlPlane('round-robin')}`,
    pinned: `name: next-door\n\n${controlPlane('round-robin', { delayUs: 0 })}`,
  },
  {
    name: 'leader-only',
    text: 'Is pick leader faster than round robin?',
    scenario: `name: leader-only\n\n${controlPlane('pick-leader')}`,
    pinned: `name: in-turn\n\n${controlPlane('round-robin')}`,
  },
  {
    name: 'election',
    text: 'How long does an election take?',
    scenario: `\
name: election

cluster:
  version: "3.5"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 10ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 40/s
  count: 400

faults:
  - { at: 3s, action: crash, target: leader, for: 4s }
`,
  },
];
