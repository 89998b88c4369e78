import { describe, expect, test } from 'vitest';
import { additionsTo } from '../../../src/explain/sentence/additions.ts';
import type { ChoiceInput, Control, NumberInput } from '../../../src/explain/sentence/control.ts';
import { applyEdits } from '../../../src/explain/sentence/edit.ts';
import { plainText, sentenceOf } from '../../../src/explain/sentence/sentence.ts';
import { balancers } from '../../../src/model/client/balancers/index.ts';
import { faults } from '../../../src/model/faults/index.ts';
import { workloads } from '../../../src/model/workload/index.ts';
import { SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import { read, SHIPPED } from './shipped.ts';

function say(text: string): string {
  const { settings, data } = read(text);
  return plainText(sentenceOf(settings, { data })).replaceAll('\u00a0', ' ');
}

function controlsOf(text: string): readonly Control[] {
  const { settings, data } = read(text);
  return sentenceOf(settings, { data }).filter((part) => typeof part !== 'string');
}

const BASE = 'name: test\nworkload: { kind: kube-apiserver-init }\n';

test.each([...SHIPPED.keys()])('the sentence for %s is well formed and free of jargon', (name) => {
  const sentence = say(SHIPPED.get(name)!);
  expect(sentence).toMatch(/^([A-Z0-9]|etcd).*\.$/);
  expect(sentence).not.toMatch(/undefined|NaN|null|object|[{}[\]]|\s\s|\s[.,]|\.\./);
  const names = [...balancers, ...faults].map((each) => each.name).filter((each) => each.includes('-'));
  const jargon = [...names, ...workloads.map(({ kind }) => kind).filter((kind) => kind.includes('-')), 'lget', 'sget'];
  for (const word of jargon) expect(sentence).not.toContain(word);
});

test.each([...balancers, ...faults])('$name has a short explanation without jargon', ({ explanation }) => {
  expect(explanation).toMatch(/^[^`{}]{10,90}$/);
  expect(explanation).not.toMatch(/SIG|TCP|gRPC|fsync|raft|linearizabl|etcd \d{5}/i);
});

describe("a scenario's sentence", () => {
  test('describes the workload, network, balancer and faults', () => {
    const faulty = `${BASE}network: { members: { egress: { delay: 30ms, jitter: 5ms } } }\nfaults: [{ at: 20s, action: crash, target: leader, for: 10s }]\n`;
    expect(say(faulty)).toBe(
      'A Kubernetes 1.20 control plane starts. The 3 members of etcd have 30 ms one-way delay and 5 ms jitter (60 ms peer RTT), ' +
        'requests are routed by round robin, and after 20 s the leader crashes for 10 s.',
    );
  });

  test('lets the user move the delay from the members to the clients', () => {
    const { settings, data } = read(`${BASE}network: { members: { egress: { delay: 30ms } } }\n`);
    const place = sentenceOf(settings, { data }).find(
      (part) => typeof part !== 'string' && part.id === 'togetherness',
    ) as Control;
    const [apart, together] = place.input.kind === 'choice' ? place.input.options : [];
    expect(apart).toMatchObject({ text: '60\u00a0ms peer RTT', isChosen: true });
    const changed = applyEdits(`${BASE}network: { members: { egress: { delay: 30ms } } }\n`, together!.edits);
    expect(say(changed)).toContain('have 30 ms RTT to clients (all at one site)');
    const { hosts } = read(changed).settings.network;
    expect(hosts.map(({ egress }) => egress.delayUs)).toEqual([0, 0, 0, 30_000]);
  });

  test('names the zones', () => {
    const far = `${BASE}network: { zones: { rtt: { north: { south: 20ms } }, of: { m1: north, m2: north, m3: south, client1: south } } }\n`;
    expect(say(far)).toContain('are in north, north and south, with the client in south');
  });

  test('describes the default disk and any member whose disk differs', () => {
    const slow = '{ fsync: 1ms, slow-phases: { fsync: 80ms, between: 2m, lasting: 20s } }';
    expect(say(`${BASE}cluster: { disk: gp2, members: [m1, { name: m2, disk: ${slow} }, m3] }\n`)).toContain(
      'The members write to gp2 volumes with burst credits. ' +
        'm2 writes to a disk that takes 1 ms per fsync, but 80 ms for 20 s at a time.',
    );
  });

  test('uses the singular for one pod and the plural for two', () => {
    const cluster = (pods: string): string =>
      say(`name: test\nworkload: { kind: kubernetes, pods: ${pods} }\nstop: { after: 1m }\n`);
    expect(cluster('1/s')).toMatch(/^A Kubernetes cluster of 100 nodes runs for 60 s and gets 1 new pod per second\./);
    expect(cluster('2/s')).toContain('gets 2 new pods per second');
  });

  test('says what an operator does, and names the operator once', () => {
    const faults =
      '[{ at: 5s, action: restart, target: m2 }, { at: 9s, action: replace-member, target: m3 }, { at: 12s, action: crash, target: m1 }]';
    expect(say(`${BASE}faults: ${faults}\n`)).toContain(
      'After 5 s an operator restarts m2, after 9 s replaces m3 with an empty member, and after 12 s m1 crashes.',
    );
  });

  test('names both ends of a bad link, and a CPU limit', () => {
    const faults = `[{ at: 1s, action: egress-delay, target: a, peer: b, delay: 80ms },
      { at: 2s, action: packet-loss, target: m1, peer: m3, direction: in }, { at: 3s, action: cpu-limit, target: m2 }]`;
    const sentence = say(`${BASE}network: { zones: { rtt: 2ms, spread: [a, b, c] } }\nfaults: ${faults}\n`);
    expect(sentence).toMatch(/m1.s zone gets a one-way delay of 80.ms to and from zone b/);
    expect(sentence).toContain('m1 loses packets from m3 at a rate of 5%');
    expect(sentence).toContain('m2 gets a CPU limit of 0.1 cores');
  });

  test('lists faults in chronological order, and applies an edit to the right fault', () => {
    const text = `${BASE}faults: [{ at: 20s, action: crash, target: leader }, { at: 5s, action: pause, target: m2, for: 1s }]\n`;
    expect(say(text)).toContain('After 5 s m2 hangs for 1 s, and after 20 s the leader crashes.');
    const first = controlsOf(text).find(({ label }) => label === 'when it is injected')!;
    const later = applyEdits(text, (first.input as NumberInput).edit(25));
    expect(say(later)).toContain('After 20 s the leader crashes, and after 25 s m2 hangs for 1 s.');
  });

  test.each([
    ['{ kind: sequential, operations: put, count: 1 }', 'One client sends 1 write.'],
    ['{ kind: sequential, operations: put, count: 2 }', 'One client sends 2 writes, one after another.'],
    ['{ kind: open-loop, operations: { put: 1, lget: 1 }, rate: 1/s }', '1 write or read arrives per second for 9 s.'],
    ['{ kind: open-loop, operations: put, rate: 1/s, count: 5 }', '5 writes arrive, 1 per second.'],
    ['{ kind: closed-loop, operations: put, clients: 1, think-time: 1s }', '1 client sends writes and waits 1 s'],
    ['{ kind: benchmark-range, total: 1 }', "etcd's benchmark reads 1 time with 1 client."],
    ['{ kind: benchmark-put, clients: 2 }', "etcd's benchmark writes 10,000 values with 2 clients."],
  ])('uses singular and plural correctly for %s', (workload, start) => {
    expect(say(`name: test\nworkload: ${workload}\nstop: { after: 9s }\n`).slice(0, start.length)).toBe(start);
  });

  test('omits the balancer if there is only one member', () => {
    expect(say(`${BASE}cluster: { members: 1 }\n`)).toMatch(/starts\. The only member of etcd has no added delay\.$/);
  });

  test('lets the user switch to three zones, add members to them, and switch back', () => {
    const changed = (text: string, id: string, wanted: string | number): string => {
      const { input } = controlsOf(text).find((control) => control.id === id)!;
      if (input.kind === 'number') return applyEdits(text, input.edit(Number(wanted)));
      return applyEdits(text, (input as ChoiceInput).options.find((each) => each.text === wanted)!.edits);
    };
    const far = `${BASE}network: { members: { egress: { delay: 30ms } } }\n`;
    const zoned = changed(far, 'togetherness', 'in three zones of one region');
    const five = changed(changed(zoned, 'cluster.members', 5), 'network.zones.rtt', 2);
    expect(say(five)).toContain('The 5 members of etcd are in three zones of one region, with 2 ms RTT between zones');
    const { hosts, config } = read(five).settings.network;
    expect(hosts.map(({ zone, egress }) => `${zone!.at(-1)}${egress.delayUs}`).join(' ')).toBe('a0 b0 c0 a0 b0 a0');
    expect(config.zoneLatencyUs['zone-c']).toEqual({ 'zone-a': 1000, 'zone-b': 1000 });
    expect(say(changed(zoned, 'network.zones', 'without zones, with 30\u00a0ms one-way delay'))).toBe(say(far));
  });

  test('has menus whose entries are distinct and grouped under headings', () => {
    const described = { ...read(BASE), choices: SHIPPED_CHOICES, lengthUs: 30e6 };
    const menus = controlsOf(BASE).filter(({ id }) => id === 'workload' || id === 'client.balancer');
    for (const choices of [additionsTo(described), ...menus.map(({ input }) => (input as ChoiceInput).options)]) {
      const words = choices.map(({ text }) => [...new Set(text.split(' '))].sort().join(' '));
      expect(words.filter((each, i) => words.indexOf(each) !== i)).toEqual([]);
      expect(choices.filter(({ heading = 'Others' }) => /Others|else/.test(heading))).toEqual([]);
      for (const { text, explanation } of choices) expect(`${text} ${explanation}`).not.toMatch(/`|(^| )1 \w+s\b/);
    }
  });

  test('lists admin operations separately from failures in its menu', () => {
    const { settings, data } = read(BASE);
    const additions = additionsTo({ settings, data, choices: SHIPPED_CHOICES, lengthUs: 30e6 });
    for (const { isOperation, isMomentary, name } of faults) {
      const added = additions.find(({ edits }) => JSON.stringify(edits).includes(`"action":"${name}"`))!;
      expect(added.heading!.endsWith('fails')).toBe(!isOperation);
      if (isMomentary && !isOperation) throw new Error(`${name} ends by itself: who does it?`);
    }
  });

  test('states the database size and the backend quota', () => {
    const cluster = 'cluster: { prefill: { size: 4GB, keys: 100000 }, raft: { quota-backend-bytes: 5GB } }\n';
    expect(say(`${BASE}${cluster}`)).toContain(
      'Each member starts with a database of 4 GB and has a backend quota of 5 GB.',
    );
  });

  test("falls back to a plug-in's name if the plug-in provides no phrase", () => {
    const { settings, data } = read(BASE);
    const client = { ...settings.client, balancer: { name: 'my-own', options: {} } };
    expect(plainText(sentenceOf({ ...settings, client }, { data }))).toContain('requests are routed by my-own');
  });

  test('lets a time be dragged from seconds down to milliseconds', () => {
    const { settings, data } = read(`${BASE}cluster: { raft: { heartbeat-interval: 500ms, election-timeout: 5s } }\n`);
    const control = sentenceOf(settings, { data }).find(
      (part) => typeof part !== 'string' && part.id === 'cluster.raft.election-timeout',
    ) as Control;
    expect(control.input).toMatchObject({ kind: 'number', value: 5, min: 0.05, unit: 's' });
  });
});

describe('jitter and loss between zones', () => {
  const zones = (settings: string) => `${BASE}network: { zones: { spread: [a, b, c], rtt: 10ms, ${settings} } }\n`;

  test('are part of the sentence', () => {
    expect(say(zones('jitter: 2ms, loss: { a: { b: 0.5% } }'))).toContain(
      'The links between zones have 2 ms jitter. The links between zones have up to 0.5 % packet loss.',
    );
  });

  test('jitter is dropped if an edit makes the RTT too short for it', () => {
    const edited = applyEdits(zones('jitter: 2ms'), [{ path: 'network.zones.rtt', value: '3ms' }]);
    expect(say(edited)).not.toContain('jitter');
  });
});
