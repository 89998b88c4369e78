import { requestShape } from '../../checking/history/request-shape.js';
import type { Program, Simulator } from '../../engine/index.js';
import type { ClientChanges } from '../../model/client/client-program.js';
import type { ClientProgram, EtcdClient } from '../../model/client/index.js';
import type { OpenRequests, RequestKind, Workload } from '../../model/workload/index.js';
import { kindOf } from '../measuring/unanswered.js';
import {
  type Argument,
  anything,
  describe,
  expected,
  Misfit,
  name,
  number,
  optional,
  positive,
  runs,
  text,
  wholeUs,
} from './arguments.js';
import type { Guard } from './guard.js';

/** Wraps a user's workload so that it sees only what is listed here. `takes` validates arguments, and `gives` wraps a result. */
export function guardedWorkload(workload: Workload, guard: Guard): Workload {
  return {
    ...workload,
    // Before workloads declared their keys, this name was free for a plug-in's own use.
    existingKeys: (options) =>
      typeof workload.existingKeys === 'function' ? guard.run('start', () => workload.existingKeys!(options)) : [],
    start(env, options) {
      const about = qualifiers(env.note);
      const guardedEnv = guard.view(env, {
        recording: 'read',
        simulator: (simulator: Simulator) => simulatorView(simulator, guard),
        programs: (programs: readonly ClientProgram[]) =>
          programs.map((program) => clientProgramView(program, env.openRequests, guard)),
        newProgram: { takes: [wholeUs], gives: (program: Program) => programView(program, guard) },
        observe: { takes: [name, text, number, about] },
        report: { takes: [name, text, number, about] },
        note: { takes: [text] },
        atEnd: { takes: [runs('the end')] },
        whenWarm: { takes: [runs('a handler')] },
        done: { takes: [] },
      });
      const returned: unknown = guard.run('start', () => workload.start(guardedEnv, options));
      if (returned instanceof Promise)
        guard.fail('value', 'start returned a Promise; virtual time does not wait for it');
    },
  };
}

/** Takes what a plug-in says about a metric. A meaning that makes no sense is left out with a warning, since such plug-ins have always run. */
function qualifiers(note: (text: string) => void): Argument {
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

/** Takes the settings in which one client may differ from its program. */
const clientChanges: Argument = (value) => {
  const names: readonly (keyof ClientChanges)[] = ['retry', 'keepaliveTimeUs', 'keepaliveTimeoutUs', 'isObserver'];
  const given = Object(value);
  return Object.fromEntries(names.filter((key) => given[key] !== undefined).map((key) => [key, given[key]]));
};

/** What workloads and faults may do with virtual time. */
export function simulatorView(simulator: Simulator, guard: Guard): Simulator {
  const handler = runs('a handler');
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
    run: { takes: [positive, runs('CPU work'), anything] },
  });
}

function clientProgramView(program: ClientProgram, open: OpenRequests, guard: Guard): ClientProgram {
  return guard.view(program, {
    name: 'read',
    endpoints: (endpoints: readonly string[]) => Object.freeze([...endpoints]),
    program: (inner: Program) => programView(inner, guard),
    newClient: {
      takes: [name, anything, clientChanges],
      gives: (client: EtcdClient) => clientView(tracked(client, open), guard),
    },
    notify: { takes: [name] },
  });
}

/** A client whose open requests the run knows of. */
function tracked(client: EtcdClient, open: OpenRequests): EtcdClient {
  const request: EtcdClient['request'] = (sent, done, timeoutUs) => {
    const ticket = open.sent({ ...PLUG_IN_REQUEST_KIND, name: kindOf(sent) });
    const ended: typeof done = (outcome) => {
      open.ended(ticket, outcome.kind !== 'error', sent);
      done(outcome);
    };
    client.request(sent, ended, timeoutUs);
  };
  return Object.create(client, { request: { value: request } });
}

/** Only the plug-in knows which of its durations wait for a request, so an unanswered one counts in all of them. */
const PLUG_IN_REQUEST_KIND: Omit<RequestKind, 'name'> = {
  counter: 'unanswered',
  latencies: ['*'],
  errors: ['*error*', '*fail*'],
};

function clientView(client: EtcdClient, guard: Guard): EtcdClient {
  return guard.view(client, {
    name: 'read',
    timeoutUs: 'read',
    dial: { takes: [runs('a dial')] },
    request: { takes: [request, runs('a response'), optional(wholeUs)] },
    watch: { takes: [anything, watchHandlers] },
    requestProgress: { takes: [] },
    close: { takes: [] },
  });
}

/** The functions that a watch calls. Only `events` is required. */
const watchHandlers: Argument = (value, runner) => {
  const handlers = Object.entries(value ?? {}).filter(([, handler]) => handler !== undefined);
  const isValid = handlers.every(([, handler]) => typeof handler === 'function');
  if (!isValid || !handlers.some(([name]) => name === 'events'))
    return expected('an object with a function called events', value);
  return Object.fromEntries(handlers.map(([name, handler]) => [name, runs('a watch')(handler, runner)]));
};

/** A request as in `model/api/request.ts`. */
const request: Argument = (value) => {
  const [problem] = requestShape(value, 'request');
  return problem === undefined ? value : new Misfit(problem);
};
