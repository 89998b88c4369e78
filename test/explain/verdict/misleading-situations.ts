import { BIG, KUBERNETES, load, of, PUTS, puts, type Situation } from './situation.js';

const IDLE = load('{ kind: idle }', { members: 5 });
const impatient = (text: string): string => `${text}client: { request-timeout: 1s }\n`;

/** Where the first explanation that comes to mind is wrong or incomplete: no fault at all, repetitions, spares, odd orders. */
export const MISLEADING: readonly Situation[] = [
  of(
    'a spare is not a missing member',
    load(PUTS).replace('members: 3', 'members: [m1, m2, m3, { name: m4, spare: true }]'),
    ['at: 4s, action: crash, target: leader, for: 6s'],
    /m1 was killed at 4 s; m\d was elected/,
  ),
  of(
    'the leader dies again and again',
    puts(),
    ['every: 4s, action: crash, target: leader, for: 2s'],
    /^\d+ of \d+ requests failed\. m\d was killed at \d+ s; .* This fault struck \w+ times in all/,
  ),
  of(
    'a follower hangs again and again',
    puts(),
    ['every: 2s, action: pause, target: m2, for: 600ms'],
    /of the writes took .* m2 hung on \w+ occasions, the first at 2 s/,
  ),
  of(
    'a slow disk comes before the outage',
    puts(1),
    ['at: 4s, action: slow-disk, target: m1, extra: 200ms, for: 3s', 'at: 10s, action: pause, target: m1, for: 2s'],
    /m1 hung at 10 s.* Before that, m1's disk was slow from 4 to 7 s/,
  ),
  of(
    'a slow disk lasts through the outage',
    puts(7),
    ['at: 3s, action: slow-disk, target: m5, extra: 100ms, for: 10s', 'at: 6s, action: partition, target: m1, for: 4s'],
    /m1 was cut off at 6 s; .* Meanwhile, m5's disk was slow/,
  ),
  of(
    'two different faults take the majority',
    puts(4),
    ['at: 4s, action: partition, target: m3, for: 5s', 'at: 4s, action: pause, target: m4, for: 5s'],
    /m3 was cut off at 4 s\. m4 hung at 4 s\. Two of four members were missing/,
  ),
  of(
    'two faults do damage only together',
    `${puts()}client: { balancer: pick-leader }\n`,
    ['at: 4s, action: crash, target: m3, for: 6s', 'at: 5s, action: egress-delay, target: m2, delay: 150ms, for: 4s'],
    /m3 was down from 4 to 10 s\. m2's messages were delayed from 5 to 9 s\. Together, they delayed/,
  ),
  of(
    'the one failure comes from the smaller fault',
    puts(3, BIG.replace('300MB', '600MB')),
    ['at: 3s, action: defragment, target: m1', 'at: 9s, action: crash, target: m3, for: 3s'],
    /m1 defragmented .* That delayed \d+ requests\. m3 was down from 9 to 12 s\. That made one request fail/,
  ),
  of(
    'three faults do damage',
    puts(5),
    ['m2', 'm3', 'm4'].map((target, i) => `at: ${2 + 4 * i}s, action: pause, target: ${target}, for: 2s`),
    /One more fault did some damage too/,
  ),
  of(
    'a fault lasts for the whole run',
    puts(),
    ['at: 0s, action: slow-disk, target: m1, extra: 300ms'],
    /^A write takes \d{3} ms\..* m1's disk was slow from the start/,
  ),
  of('slow disks, and no fault', puts(3, ', disk: { fsync: 1200ms }'), [], /The disks of m1.* were slow: .* 1\.2 s/),
  of(
    'a lossy network, and no fault',
    impatient(puts().replace('delay: 5ms', 'delay: 5ms, loss: 0.3')),
    [],
    /The network held up messages/,
  ),
  of(
    'too little processor, and no fault',
    impatient(puts(3, ', cpu: { cores: 1, speed: 0.005 }')),
    [],
    /m\d's processor could not keep up/,
  ),
  of(
    'nobody asks, and the last fault is not the one behind the election',
    IDLE,
    ['at: 4s, action: crash, target: leader, for: 4s', 'at: 12s, action: slow-disk, target: m2, extra: 10ms, for: 2s'],
    /^A new leader is elected after 1\.\d s\. m1 was killed at 4 s/,
  ),
  of(
    'nobody asks, and a follower dies',
    IDLE,
    ['at: 4s, action: crash, target: m2, for: 4s'],
    /m2 was down .* m1 leads/,
  ),
  of(
    'an empty database is defragmented',
    puts(),
    ['at: 4s, action: defragment, target: leader'],
    /hardly noticed\..* The database was almost empty/,
  ),
  of(
    'Kubernetes without a majority until the end',
    // The apiserver's watches try again as fast as they are refused, so a little distance saves many events.
    KUBERNETES.replace('40s', '24s').replace('delay: 0ms', 'delay: 5ms'),
    ['m1', 'm2'].map((target) => `at: 8s, action: crash, target: ${target}`),
    /m1 and m2 were killed at 8 s\. Two of three members were missing.* Nobody had taken over/,
  ),
  of(
    'an empty Kubernetes cluster',
    KUBERNETES.replace('40s', '5s'),
    [],
    /notices nothing\..* Real clusters are fuller/,
  ),
];
