/*
 * Wraps a workload from a user's plug-in in a `Guard`, which turns misbehaviour into an error that names the user's file.
 *
 * The workload gets *views* of the simulator's objects, with only the listed members. In such a list, `'read'` exposes a
 * property, a function wraps a property's value, and `{ takes, gives }` exposes a method: `takes` checks each argument, and
 * `gives` wraps the result. A *program* is a simulated process, such as an API server, with its CPU and its etcd clients.
 */

import { requestShape } from '../../checking/history/request-shape.ts';
import type { Program, Simulator } from '../../engine/index.ts';
import type { ClientChanges } from '../../model/client/client-program.ts';
import type { ClientProgram, EtcdClient } from '../../model/client/index.ts';
import type { OpenRequests, RequestKind, Workload } from '../../model/workload/index.ts';
import { kindOf } from '../../run/measuring/request-tracker.ts';
import {
  type ArgumentCheck,
  anything,
  callback,
  describe,
  expected,
  InvalidArgument,
  name,
  nonNegative,
  number,
  optional,
  text,
  wholeUs,
} from './arguments.ts';
import type { Guard } from './guard.ts';

export function guardedWorkload(workload: Workload, guard: Guard): Workload {
  return {
    ...workload,
    // A plug-in may use the name `existingKeys` for data of its own, so only a function counts.
    existingKeys: (options, prefilled) =>
      typeof workload.existingKeys === 'function'
        ? guard.run('start', () => workload.existingKeys!(options, prefilled))
        : [],
    start(env, options) {
      const metricOptions = metricOptionsCheck(env.note);
      const guardedEnv = guard.view(env, {
        recording: 'read',
        prefilled: 'read',
        simulator: (simulator: Simulator) => simulatorView(simulator, guard),
        programs: (programs: readonly ClientProgram[]) =>
          programs.map((program) => clientProgramView(program, env.openRequests, guard)),
        newProgram: { takes: [wholeUs], gives: (program: Program) => programView(program, guard) },
        observe: { takes: [name, text, number, metricOptions] },
        report: { takes: [name, text, number, metricOptions] },
        note: { takes: [text] },
        atEnd: { takes: [callback('the end')] },
        whenWarm: { takes: [callback('a handler')] },
        done: { takes: [] },
      });
      const returned: unknown = guard.run('start', () => workload.start(guardedEnv, options));
      if (returned instanceof Promise)
        guard.fail('value', 'start returned a Promise; virtual time does not wait for it');
    },
  };
}

/**
 * Checks the options with which a plug-in reports a metric. `meaning` says whether lower or higher values are better. An invalid
 * `meaning` is dropped with a warning instead of an error because the metric's value is still right.
 */
function metricOptionsCheck(note: (text: string) => void): ArgumentCheck {
  let hasWarned = false;
  return (value) => {
    const { isLowerBound, meaning } = Object(value);
    const { better, isSpeed } = Object(meaning);
    const isKnown = ['lower', 'higher', 'neither'].includes(better);
    if (meaning !== undefined && !isKnown && !hasWarned) {
      hasWarned = true;
      note(`warning: a metric's meaning is ignored: better is ${describe(better)}, expected lower, higher or neither`);
    }
    const checked = isKnown ? { better, isSpeed: better !== 'neither' && Boolean(isSpeed) } : undefined;
    return { isLowerBound: Boolean(isLowerBound), meaning: checked };
  };
}

/** Keeps only the settings in which one client may differ from the other clients of its program. */
const clientChanges: ArgumentCheck = (value) => {
  const names: readonly (keyof ClientChanges)[] = ['retry', 'keepaliveTimeUs', 'keepaliveTimeoutUs', 'isObserver'];
  const given = Object(value);
  return Object.fromEntries(names.filter((key) => given[key] !== undefined).map((key) => [key, given[key]]));
};

/** What workloads and faults may do with virtual time. */
export function simulatorView(simulator: Simulator, guard: Guard): Simulator {
  const handler = callback('a handler');
  return guard.view(simulator, {
    streams: 'read',
    nowUs: 'read',
    eventCount: 'read',
    pendingCount: 'read',
    schedule: { takes: [wholeUs, handler, anything] },
    scheduleAt: { takes: [wholeUs, handler, anything] },
    startTimer: { takes: [wholeUs, handler, anything] },
    cancel: { takes: [anything] },
    stop: { takes: [] },
  });
}

function programView(program: Program, guard: Guard): Program {
  return guard.view(program, {
    alive: 'read',
    paused: 'read',
    busyUs: 'read',
    run: { takes: [nonNegative, callback('CPU work'), anything] },
  });
}

function clientProgramView(program: ClientProgram, open: OpenRequests, guard: Guard): ClientProgram {
  return guard.view(program, {
    name: 'read',
    endpoints: (endpoints: readonly string[]) => Object.freeze([...endpoints]),
    program: (inner: Program) => programView(inner, guard),
    newClient: {
      takes: [name, anything, clientChanges],
      gives: (client: EtcdClient) => clientView(withRequestTracking(client, open), guard),
    },
    notify: { takes: [name] },
  });
}

/** Wraps a client so that its requests in flight are registered in `open`, and the run can report those that get no response. */
function withRequestTracking(client: EtcdClient, open: OpenRequests): EtcdClient {
  const request: EtcdClient['request'] = (sent, done, timeoutUs) => {
    const ticket = open.sent({ ...PLUG_IN_REQUEST_KIND, name: kindOf(sent) });
    const ended: typeof done = (outcome) => {
      open.ended(ticket, outcome.kind !== 'error');
      done(outcome);
    };
    client.submit(sent, { done: ended, ticket }, timeoutUs);
  };
  return Object.create(client, { request: { value: request } });
}

/**
 * Patterns for the metrics that an unanswered request affects. Only the plug-in knows which of its latencies depend on a request,
 * so the request counts in all of them.
 */
const PLUG_IN_REQUEST_KIND: Omit<RequestKind, 'name'> = {
  type: 'etcd-request',
  latencies: ['*'],
  errors: ['*error*', '*fail*'],
};

function clientView(client: EtcdClient, guard: Guard): EtcdClient {
  return guard.view(client, {
    name: 'read',
    timeoutUs: 'read',
    dial: { takes: [callback('a dial')] },
    request: { takes: [request, callback('a response'), optional(wholeUs)] },
    watch: { takes: [anything, watchHandlers] },
    requestProgress: { takes: [] },
    close: { takes: [] },
  });
}

/** The functions that a watch calls. Only `events` is required. */
const watchHandlers: ArgumentCheck = (value, runner) => {
  const handlers = Object.entries(value ?? {}).filter(([, handler]) => handler !== undefined);
  const isValid = handlers.every(([, handler]) => typeof handler === 'function');
  if (!isValid || !handlers.some(([name]) => name === 'events'))
    return expected('an object with a function called events', value);
  return Object.fromEntries(handlers.map(([name, handler]) => [name, callback('a watch')(handler, runner)]));
};

/** A request as in `model/api/request.ts`. */
const request: ArgumentCheck = (value) => {
  const [problem] = requestShape(value, 'request');
  return problem === undefined ? value : new InvalidArgument(problem);
};
