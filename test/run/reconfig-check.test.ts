import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { emptyFolder, inFolder, invoke } from '../cli/invoke.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: reconfig
allow-quorum-loss: true
cluster: { members: [m1, m2, m3, { name: n1, spare: true }, { name: n2, spare: true }], leader: m1 }
workload: { kind: open-loop, operations: put, rate: 5/s }
stop: { after: 10s }
`;
const FIVE = '[m1, m2, m3, m4, m5, { name: n1, spare: true }]';
const UNHEALTHY = 'etcdserver: unhealthy cluster';
const NOT_STARTED = 'etcdserver: re-configuration failed due to not enough started members';

const crash = (target: string, more = ''): string => `{ at: 1s, action: crash, target: ${target}, ${more} }`;
const remove = (target: string, at = '2s'): string => `{ at: ${at}, action: change-members, target: ${target} }`;
const add = (target: string, at = '2s'): string =>
  `{ at: ${at}, action: change-members, change: add, target: ${target} }`;
const addLearner = (at = '2s'): string => `{ at: ${at}, action: add-learner, target: n1 }`;

function run(faults: readonly string[], set: Readonly<Record<string, string>> = {}) {
  const { timeline, members, metrics } = runScenario(
    resolved(CLUSTER, { faults: `[${faults}]`, ...set }),
    OPTIONS,
  ).result;
  const texts = timeline.slice(1).map(({ text }) => text);
  return {
    timeline: texts,
    refusals: texts.flatMap((text) => text.split(' is refused: ').slice(1)),
    running: members.filter(({ role }) => role !== 'down').map(({ name }) => name),
    secondsWithoutWrites: metrics['no_writes']?.value,
  };
}

// The expected outcomes for a member that is down or has just restarted match etcd 3.4.23, 3.6.17 and 3.7.4.
describe.each(['3.4.23', '3.6.17', '3.7.4'])('with one of three members down, etcd %s', (version) => {
  const set = { 'cluster.version': version };

  it.each([
    ['remove a healthy member', remove('m2')],
    ['replace a healthy member', '{ at: 2s, action: replace-member, target: m2 }'],
    ['add a voter', add('n1')],
    ['add a learner', addLearner()],
  ])('refuses to %s, and keeps accepting writes', (_, operation) => {
    const outcome = run([crash('m3'), operation], { ...set, 'stop.after': '5s' });
    expect(outcome).toMatchObject({ refusals: [UNHEALTHY], running: ['m1', 'm2'], secondsWithoutWrites: 0 });
  });

  it('removes the member that is down, and then adds another', () => {
    expect(run([crash('m3'), remove('m3'), add('n1', '3s')], set)).toMatchObject({
      refusals: [],
      running: ['m1', 'm2', 'n1'],
    });
  });
});

describe('--strict-reconfig-check', () => {
  it('allows a removal at the very start of a run', () => {
    expect(run([remove('m3', '0s')])).toMatchObject({ refusals: [], running: ['m1', 'm2'] });
  });

  it.each([
    ['4s', 'm2', [UNHEALTHY]],
    ['4s', 'm3', [UNHEALTHY]],
    ['8s', 'm2', []],
  ])('refuses removals for 5 s after a member restarts at 2 s (at %s, removing %s)', (at, target, refusals) => {
    expect(run([crash('m3', 'for: 1s'), remove(target, at)]).refusals).toEqual(refusals);
  });

  it.each([
    ['3.4', [UNHEALTHY]],
    ['3.5.29', [UNHEALTHY]],
    ['3.5.30', []],
    ['3.6.10', [UNHEALTHY]],
    ['3.6.11', []],
    ['3.7.0', []],
  ])(
    'requires all voters to be healthy for an addition in older releases, but only a quorum in newer ones: %s',
    (version, refusals) => {
      const set = { 'cluster.version': version, 'stop.after': '4s' };
      expect(run([crash('m5'), addLearner()], { ...set, 'cluster.members': FIVE }).refusals).toEqual(refusals);
      expect(run([add('n1'), add('n2', '3s')], set).refusals).toEqual(refusals);
    },
  );

  it('counts a new member as healthy 5 s after it was added', () => {
    expect(run([add('n1'), add('n2', '7500ms')], { 'cluster.version': '3.4' }).refusals).toEqual([]);
  });

  it('lets a single-member cluster grow, but not shrink', () => {
    const outcome = run([remove('m1', '1s'), add('n1')], { 'cluster.members': '[m1, { name: n1, spare: true }]' });
    expect(outcome).toMatchObject({ refusals: [NOT_STARTED], running: ['m1', 'n1'] });
  });

  // Real members respond in the same way.
  it.each([
    ['3.4.23', [UNHEALTHY, UNHEALTHY]],
    ['3.6.17', [NOT_STARTED, NOT_STARTED]],
  ])('limits the number of unstarted members in etcd %s', (version, refusals) => {
    const spares = ['n1', 'n2', 'n3'];
    const additions = spares.flatMap((name, i) => [crash(name), add(name, `${2 + i}s`)]);
    const members = `[m1, m2, m3, ${spares.map((name) => `{ name: ${name}, spare: true }`)}]`;
    const set = { 'cluster.version': version, 'cluster.members': members };
    expect(run([...additions, remove('m2', '5s')], set).refusals).toEqual(refusals);
  });

  it('does not undo a temporary change that was refused', () => {
    const { timeline } = run([crash('m3'), '{ at: 2s, action: change-members, target: m2, for: 1s }']);
    expect(timeline).toEqual(['crash m3', 'remove m2', `remove m2 is refused: ${UNHEALTHY}`]);
  });

  it('delays adding a replacement member until the cluster is healthy', () => {
    const faults = [crash('m5', 'for: 2s'), '{ at: 2s, action: replace-member, target: m2 }'];
    const { timeline } = run(faults, { 'cluster.version': '3.4', 'cluster.members': FIVE, 'stop.after': '13s' });
    expect(timeline.slice(2)).toEqual([
      `member add m2 is refused: ${UNHEALTHY}`,
      'end of crash m5',
      'end of replace-member m2',
    ]);
  });

  describe('when it refuses the retry of a removal that is still uncommitted', () => {
    // The leader accepts the removal at 2 s, but no follower stores it. By the retry at 4 s, it has noticed that m3 is down.
    const stalledRemoval = [
      '{ at: 1900ms, action: pause, target: m2, for: 3s }',
      '{ at: 2s, action: replace-member, target: m2 }',
      '{ at: 2s, action: crash, target: m3, for: 3s }',
    ];
    const set = { 'cluster.raft.election-timeout': '5s', 'stop.after': '30s' };

    it('lets the replacement finish if the first attempt commits after all', () => {
      const { timeline, running } = run(stalledRemoval, set);
      expect(running).toEqual(['m1', 'm2', 'm3']);
      expect(timeline).toContain('end of replace-member m2');
      expect(timeline).not.toContain(`replace-member m2 is refused: ${UNHEALTHY}`);
    });

    it('ends the replacement if the first attempt is lost with its leader', () => {
      const crashes = [
        '{ at: 4500ms, action: crash, target: m1 }',
        '{ at: 4500ms, action: crash, target: m2, for: 1s }',
      ];
      expect(run([...stalledRemoval, ...crashes], set)).toMatchObject({ refusals: [UNHEALTHY], running: ['m2', 'm3'] });
    });
  });

  it('can be disabled, which allows a removal to break the quorum', () => {
    const { refusals, secondsWithoutWrites } = run([crash('m3', 'for: 5s'), remove('m2')], {
      'cluster.raft.strict-reconfig-check': 'false',
      'stop.after': '15s',
    });
    expect(refusals).toEqual([]);
    expect(secondsWithoutWrites).toBeGreaterThan(3);
  });

  it('has its refusals explained in the verdict', async () => {
    const faults = `faults=[${crash('m3')}, { at: 2s, action: replace-member, target: m2 }]`;
    const workload = 'workload={ kind: open-loop, operations: put, rate: 20/s }';
    const { stdout, stderr } = await inFolder(emptyFolder(), () =>
      invoke('run', 'hello', '--set', faults, '--set', workload, '--set', 'stop.after=6s', '--jobs', '1'),
    );
    const verdict = (stdout + stderr).replace(/\s+/g, ' ');
    expect(verdict).toContain(`At 2 s, etcd refused m2's replacement: "${UNHEALTHY}".`);
    expect(verdict).toContain('did not take effect');
  });
});
