import { expect, test } from 'vitest';
import { RESOURCES, remediesOf } from '../../src/analysis/resources.ts';
import { ETCD_ERRORS } from '../../src/model/api/index.ts';
import { limitWarnings } from '../../src/run/release-limits.ts';
import { resolved } from './scenarios.ts';

function clusterOf(cluster: object, kind = 'idle') {
  const document = { name: 'a', cluster, workload: { kind }, stop: { after: '1s' } };
  return { document, scenario: resolved(JSON.stringify(document)) };
}

const remediesFor = (name: string, cluster: object, kind?: string) =>
  remediesOf(RESOURCES.find((each) => each.name === name)!, clusterOf(cluster, kind));
const flagsFor = (name: string, cluster: object, kind?: string) =>
  remediesFor(name, cluster, kind).map(({ flags }) => flags);

test("suggested request size limits stay below 10 MiB, with a caveat if they exceed the client's limit", () => {
  const remedies = remediesFor('request-size', { version: '3.4' });
  expect(remedies.at(-1)!.flags).toBe(`--max-request-bytes=${9 * 2 ** 20}`);
  expect(remedies.map(({ caveat }) => caveat?.includes('MaxCallSendMsgSize'))).toEqual([undefined, true, true, true]);
  expect(flagsFor('request-size', {}, 'kubernetes')).toEqual([`--max-request-bytes=${2 * 2 ** 20}`]);
});

test('a suggested quota above 8 GiB comes with a caveat', () => {
  const warned = remediesFor('quota', {}).filter(({ caveat }) => caveat!.includes('above the 8 GiB'));
  expect(warned.map(({ name }) => name)).toEqual(['a quota of 16 GiB', 'a quota of 32 GiB', 'a quota of 100 GiB']);
});

test('tuning advice for OpenShift suggests only settings that OpenShift supports', () => {
  const cluster = { distribution: 'openshift' };
  expect(flagsFor('elections', cluster)).toEqual(['--heartbeat-interval=500 --election-timeout=2500']);
  expect(remediesFor('quota', cluster).at(-1)!.name).toBe('a quota of 16 GiB');
  expect([...flagsFor('compaction', cluster), ...flagsFor('request-size', cluster)]).toEqual([]);
});

test.each([
  ['3.4', 9, false],
  ['3.4', 23, true],
  ['3.5', 4, true],
  ['3.5', 5, false],
])(
  'a request limit of 10 MiB gets a restart warning only in affected releases (%s.%s: %s)',
  (version, patch, mayFail) => {
    const { scenario } = clusterOf({ version, patch, raft: { 'max-request-bytes': '10MiB' } });
    expect(limitWarnings(scenario, []).join().includes('exits at every start')).toBe(mayFail);
  },
);

test('a "request is too large" error produces advice to make the requests smaller', () => {
  expect(limitWarnings(clusterOf({}).scenario, [ETCD_ERRORS.requestTooLarge.text])).toEqual([
    expect.stringContaining('Make the requests smaller'),
  ]);
});
