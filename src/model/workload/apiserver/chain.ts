/*
 * Interprets a *chain*: a sequence of steps recorded from a control plane's *program* (apiserver, controller manager or
 * scheduler).
 *
 *     ["sleep hookPoll", "get namespaces/default", "create configmaps/default/a 300", "reach done"]
 *
 * waits for a named timer, reads one object, creates another of 300 bytes, and fires a *milestone* that other chains can await.
 * Between two requests a chain *thinks*: it does the kind of CPU work that `thinks` names. recorded/README.md lists all steps.
 */

import {
  all,
  currentContext,
  invariant,
  memoized,
  type Process,
  replaceContext,
  sleep,
  spawn,
  wait,
} from '../../../engine/index.ts';
import type { KeyValue } from '../../api/index.ts';
import type { RateLimitClock } from '../rate-limit.ts';
import { Signal } from '../signal.ts';
import type { Apiserver } from './apiserver.ts';
import { awaitHealthy, UNHEALTHY_APISERVER } from './await-healthy.ts';
import type { WrittenObject } from './conditional-writes.ts';
import { ERROR_HANDLING, Passes } from './error-handling.ts';
import type { ProcessCpu } from './process-cpu.ts';
import { follow } from './reacting-controller.ts';
import {
  type ChainSteps,
  type Condition,
  type Group,
  type Lease,
  leaseOf,
  type ProgramSteps,
  type RecordedStep,
} from './recording.ts';
import { keyOf } from './resource-keys.ts';
import { BURSTS, type CPU, TIMER_RANGES, TIMERS_US } from './timing.ts';

/** A resource, then the object's name, if it has one: `services/specs/default/kubernetes`, `ranges/serviceips`. */
const KEY = /^((?:services|ranges|[\w.-]+\.k8s\.io)\/\w+|[\w.]+)(?:\/(.+))?$/;
/** Resources that a namespace's quotas can limit. Namespaces are checked too, under their own name. */
const QUOTA_RESOURCES = new Set([
  'configmaps',
  'events',
  'leases',
  'rolebindings',
  'roles',
  'secrets',
  'serviceaccounts',
]);

/** The program that a chain belongs to. */
export interface ChainOwner {
  readonly parts: ProgramParts;
  /** Fires when a chain has reached this milestone. */
  milestone(name: string): Signal;
  /** Runs another chain to its last step. Chains that it starts may outlive it. */
  run(chain: string): Process;
  /** Starts a controller that handles each new object, including those created before this call. */
  react(reaction: string): void;
}

export interface ProgramParts {
  readonly steps: ProgramSteps;
  readonly apiserver: Apiserver;
  /** The program's OS process, which does its CPU work. */
  readonly machine: ProcessCpu;
  readonly conditions: Readonly<Record<Condition, boolean>>;
  /** Limits the program's calls of the API. */
  readonly limit?: RateLimitClock;
  /** Ends when the program holds this lease. The apiserver has no election. */
  readonly elect?: (lease: Lease) => Process;
  readonly observe?: (metric: string, latencyUs: number) => void;
  /** Ends the process. Without it, every failed request is retried. */
  readonly exit?: (reason: string) => void;
}

/** One execution of a chain. Each step waits for the previous one. */
export class Chain {
  private readonly program: ChainOwner;
  /** Names the random streams. */
  private readonly name: string;
  private readonly chain: ChainSteps;
  private readonly workers = new Map<string, () => Process>();
  /** One signal per chain that a `start` step began, which fires at that chain's end. */
  private readonly started: Signal[] = [];
  /** The last read of each key; undefined if the object did not exist. */
  private readonly seen: Map<string, KeyValue | undefined>;
  /** Whether the next request needs no think time, because it is the first or follows a pause. */
  private skipsNextThink = true;
  /** If the chain has `onError`: decides whether a failed request repeats the chain or ends the program. */
  private passes: Passes | undefined = undefined;

  constructor(program: ChainOwner, name: string, chain: ChainSteps, seen = new Map<string, KeyValue | undefined>()) {
    this.program = program;
    this.name = name;
    this.chain = chain;
    this.seen = seen;
  }

  *run(): Process {
    const { waits, onError, steps } = this.chain;
    const { apiserver, machine, exit } = this.program.parts;
    if (waits !== undefined) yield* this.sleep(waits);
    this.passes = onError && exit && new Passes(ERROR_HANDLING[onError], machine.simulator, exit);
    const onRepeat = (): void => {
      if (machine.isUp)
        apiserver.env.note(`apiserver${apiserver.index + 1} repeats its hook ${this.name}, since a request failed`);
    };
    yield* this.passes?.run(() => this.runSteps(steps), onRepeat) ?? this.runSteps(steps);
  }

  private *runSteps(steps: readonly RecordedStep[]): Process {
    for (const step of steps) yield* typeof step === 'string' ? this.runCommand(step) : this.runGroup(step);
  }

  /**
   * Runs a group of steps if its conditions hold: the flag `where` is set, the object `given` was found, and the object
   * `unless` was not. With `as`, the group runs as a chain of that name.
   */
  private *runGroup(group: Group): Process {
    const { as, thinks, onError, given, unless, where, repeat, order, workers, steps } = group;
    if (where !== undefined && !this.program.parts.conditions[where]) return;
    if (given !== undefined && this.seen.get(given) === undefined) return;
    if (unless !== undefined && this.seen.get(unless) !== undefined) return;
    if (as !== undefined) {
      const { as: _, ...unnamedGroup } = group;
      const chain = { ...this.chain, ...(thinks && { thinks }), ...(onError && { onError }), steps: [unnamedGroup] };
      yield* new Chain(this.program, as, chain, this.seen).run();
    } else if (workers !== undefined) yield* this.inParallel(this.ordered(group), workers);
    else if (repeat !== undefined) yield* this.repeated(group, repeat);
    else yield* this.runSteps(order === undefined ? steps : this.ordered(group));
  }

  private ordered({ order, steps }: Group): readonly RecordedStep[] {
    if (order === undefined) return steps;
    return this.program.parts.machine.shuffled(steps, this.name === 'main' ? 'order' : `${this.name}/order`);
  }

  private *inParallel(steps: readonly RecordedStep[], workers: number): Process {
    const left = [...steps];
    const newChain = (index: number): Chain => new Chain(this.program, `${this.name}/${index + 1}`, this.chain);
    yield* all(Array.from({ length: workers }, (_, index) => newChain(index).takeFrom(left)));
  }

  /** Runs steps from a list that it shares with other chains. */
  private *takeFrom(left: RecordedStep[]): Process {
    for (let next = left.shift(); next !== undefined; next = left.shift()) {
      yield* this.runSteps([next]);
      yield* this.think();
      this.skipsNextThink = true;
    }
  }

  /** Repeats steps with the period of a named timer, either for ever or until the milestone `until` is reached. */
  private *repeated({ until, steps }: Group, timer: string): Process {
    const { simulator } = this.program.parts.machine;
    const periodUs = timer === 'forever' ? 0 : timerUs(timer);
    let tickUs = -1;
    for (;;) {
      const startUs = simulator.nowUs;
      yield* this.runSteps(steps);
      if (until === undefined) {
        if (periodUs === 0) continue;
        yield* sleep(simulator, Math.max(startUs + periodUs - simulator.nowUs, 0));
      } else {
        const { fired, context } = this.program.milestone(until);
        // A poll that had to wait continues the critical path of the milestone.
        if (fired && tickUs >= 0) replaceContext(context);
        if (fired) return;
        // Source: wait.PollImmediateUntil.
        if (tickUs < 0) tickUs = simulator.nowUs;
        tickUs += (Math.floor((simulator.nowUs - tickUs) / periodUs) + 1) * periodUs;
        yield* sleep(simulator, tickUs - simulator.nowUs);
      }
      this.skipsNextThink = true;
    }
  }

  private *runCommand(text: string): Process {
    const { verb, target, args } = commandOf(text);
    const { program } = this;
    const { apiserver, machine } = program.parts;
    switch (verb) {
      case 'sleep':
        yield* this.sleep(target);
        break;
      case 'think':
        yield* this.think();
        this.skipsNextThink = true;
        break;
      case 'work':
        yield* this.work(target);
        break;
      case 'serve':
        yield* this.serve(target);
        break;
      case 'burst':
        machine.burst(BURSTS[target as keyof typeof BURSTS]);
        if (machine !== apiserver.machine) apiserver.machine.burst(BURSTS[target as keyof typeof BURSTS]);
        break;
      case 'start':
        this.start(target);
        break;
      case 'join':
        for (const done of this.started) yield* done.wait();
        break;
      case 'run':
        yield* program.run(target);
        break;
      case 'reach':
        program.milestone(target).fire();
        break;
      case 'elect':
        yield* program.parts.elect!(leaseOf(text));
        break;
      case 'react':
        program.react(target);
        break;
      case 'follow':
        follow(apiserver, machine, target, program.parts.steps.followers![target]!);
        break;
      case 'await':
        yield* program.milestone(target).wait();
        break;
      default: {
        const requests = this.request(verb, target, args);
        yield* this.passes?.step(requests) ?? requests;
      }
    }
  }

  private start(chain: string): void {
    const done = new Signal();
    this.started.push(done);
    spawn(this.program.run(chain), done.fire);
  }

  /**
   * Runs a step `VERB KEY [ARGUMENTS]` that talks to etcd. The first argument is the size in bytes for a write, and the page
   * limit for a list. The second is the TTL in seconds for `lease`, or `in-namespace` for `ensure` and `reconcile`.
   */
  private *request(verb: string, target: string, [first, second]: readonly string[]): Process {
    const { apiserver } = this.program.parts;
    const key = expandKey(apiserver, target);
    const { resource, name, namespace } = objectAt(key);
    // `keep` is `create`, and `reconcile` is `ensure` (read, and create if missing), but both skip objects in the watch cache.
    const trustsCache = verb === 'keep' || verb === 'reconcile';
    const cached = trustsCache ? apiserver.cache(resource).get(keyOf(resource, name)) : undefined;
    if (cached !== undefined) {
      this.seen.set(key, cached);
      return;
    }
    const object = (): WrittenObject => ({ name, namespace, valueBytes: Number(first) });
    if (this.skipsNextThink && this.chain.thinks !== 'call') this.skipsNextThink = false;
    else yield* this.think();
    switch (verb) {
      case 'get':
        yield* this.read(verb, resource, name, key);
        break;
      case 'list':
        yield* this.timed(apiserver.answerList(resource, Number(first ?? 0), undefined, this.passes?.begin(verb)));
        break;
      case 'watch':
        apiserver.watch(resource, yield* apiserver.list(resource, Number(first)));
        break;
      case 'health':
        // A process that exits takes no further step.
        if (!(yield* awaitHealthy(() => apiserver)))
          yield* wait<void>(() => this.program.parts.exit?.(UNHEALTHY_APISERVER));
        break;
      case 'readiness':
        yield* apiserver.health.awaitReady();
        break;
      case 'sync':
        yield* apiserver.answerList(resource);
        this.program.milestone(resource).fire();
        break;
      case 'keep':
      case 'create':
        yield* this.create(resource, object());
        break;
      case 'reconcile':
      case 'ensure':
        if ((yield* this.read('ensure', resource, name, key)) !== undefined) break;
        yield* this.think();
        if (second === 'in-namespace') {
          yield* this.timed(apiserver.get('namespaces', name.split('/')[0]!));
          yield* this.think();
        }
        yield* this.create(resource, object());
        break;
      case 'update':
        yield* apiserver.update(
          resource,
          object(),
          yield* this.latest(resource, name, key),
          this.passes?.begin('write'),
        );
        break;
      case 'write':
        if (this.seen.get(key) === undefined) yield* apiserver.create(resource, object());
        else yield* apiserver.update(resource, object(), yield* this.latest(resource, name, key));
        break;
      case 'lease': {
        const leaseId = yield* apiserver.grantLease(resource, Number(second));
        yield* apiserver.update(resource, { ...object(), leaseId }, yield* this.latest(resource, name, key));
        break;
      }
      case 'event':
        yield* apiserver.recordEvent(object());
        break;
      default:
        invariant(false, 'unknown step', { verb });
    }
  }

  private *read(verb: 'get' | 'ensure', resource: string, name: string, key: string): Process<KeyValue | undefined> {
    const found = yield* this.timed(this.program.parts.apiserver.get(resource, name, this.passes?.begin(verb)));
    this.seen.set(key, found);
    return found;
  }

  /** The object that an update starts from: what was just read, what the cache has, or else what etcd has. */
  private *latest(resource: string, name: string, key: string): Process<KeyValue | undefined> {
    const { apiserver } = this.program.parts;
    if (this.seen.has(key)) {
      const seen = this.seen.get(key);
      this.seen.delete(key);
      return seen;
    }
    return apiserver.cache(resource).get(keyOf(resource, name)) ?? (yield* apiserver.get(resource, name));
  }

  private *create(resource: string, object: WrittenObject): Process {
    if (this.chain.creates !== undefined) yield* this.work(this.chain.creates);
    yield* this.program.parts.apiserver.create(resource, object, this.passes?.begin('write'));
  }

  /** Runs a read, and records its latency if the chain names a metric in `observes`. */
  private *timed<T>(read: Process<T>): Process<T> {
    const { apiserver, observe } = this.program.parts;
    const { observes: name } = this.chain;
    if (name === undefined || observe === undefined) return yield* read;
    const { nowUs: startUs, openRequests } = apiserver;
    const ticket = openRequests.sent({ name, type: 'operation', latencies: [name], errors: [], caller: apiserver });
    try {
      const answer = yield* read;
      openRequests.ended(ticket, true);
      observe(name, apiserver.nowUs - startUs);
      return answer;
    } catch (error) {
      openRequests.ended(ticket, false);
      throw error;
    }
  }

  private *sleep(timer: string): Process {
    const { machine } = this.program.parts;
    const range = TIMER_RANGES[timer as keyof typeof TIMER_RANGES];
    const us = range === undefined ? timerUs(timer) : machine.sampler(range, `${timer}/${this.name}`)();
    yield* sleep(machine.simulator, us);
    this.skipsNextThink = true;
  }

  /** Spends the time before a request. `thinks: 'call'` is a controller's API call: client CPU, rate limit, then apiserver CPU. */
  private *think(): Process {
    const { thinks } = this.chain;
    if (thinks === undefined) return;
    if (thinks !== 'call') {
      yield* this.work(thinks);
      return;
    }
    const { limit, machine } = this.program.parts;
    yield* this.work('controllerClient');
    if (limit !== undefined) {
      const { nowUs } = machine.simulator;
      const delayUs = limit.take(nowUs) - nowUs;
      // A token's time depends only on when the bucket was last full, so a delayed call continues the critical path from there.
      if (limit.lastFullUs === nowUs) limit.lastFullContext = currentContext();
      if (delayUs > 0) {
        replaceContext(limit.lastFullContext);
        yield* sleep(machine.simulator, delayUs);
      }
    }
    yield* this.serve('controllerServer');
  }

  /** CPU work of the program itself. */
  private work(kind: string): Process {
    return this.worker(kind, () => this.program.parts.machine.worker(kind as keyof typeof CPU, this.name));
  }

  /** CPU work of the apiserver for this program. */
  private serve(kind: string): Process {
    const { apiserver, machine } = this.program.parts;
    return this.worker(`serve ${kind}`, () =>
      apiserver.machine.worker(kind as keyof typeof CPU, `${machine.name}/${this.name}`),
    );
  }

  private worker(kind: string, make: () => () => Process): Process {
    let worker = this.workers.get(kind);
    if (worker === undefined) {
      worker = make();
      this.workers.set(kind, worker);
    }
    return worker();
  }
}

function timerUs(name: string): number {
  const us = TIMERS_US[name as keyof typeof TIMERS_US];
  invariant(us !== undefined, 'unknown timer', { name });
  return us;
}

/** Every run has the same few thousand steps, so each is taken apart only once. */
const commandOf = memoized((text) => {
  const [verb = '', target = '', ...args] = text.split(' ');
  return { verb, target, args };
});

const objectAt = memoized((key) => {
  const [, resource = '', name = ''] = KEY.exec(key) ?? [];
  return { resource, name, namespace: namespaceOf(resource, name) };
});

function namespaceOf(resource: string, name: string): string | undefined {
  if (resource === 'namespaces') return name;
  return QUOTA_RESOURCES.has(resource) ? name.split('/')[0]! : undefined;
}

/** Fills in what names this apiserver: its address, and the 26 letters of its identity. */
function expandKey({ index }: Apiserver, key: string): string {
  if (!key.includes('{')) return key;
  return key.replace('{address}', `10.0.0.${index + 1}`).replace('{id}', String(index + 1).padStart(26, 'a'));
}
