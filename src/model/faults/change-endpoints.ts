import { type Process, sleep, spawn } from '../../engine/index.ts';
import { fault } from './fault.ts';

/** A rolling restart of the API servers with a new `--etcd-servers`. */
export const changeEndpoints = fault({
  name: 'change-endpoints',
  summary:
    "gives the API servers a new `--etcd-servers`, one at a time: the voters in the target's member list, or `endpoints`; with the Kubernetes workload, this restarts each",
  explanation: 'clients know only the members on their list, until an operator gives them a new one',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "[changes] the clients' endpoints",
  isOperation: true,
  isMomentary: true,
  options: {
    endpoints: {
      type: 'list',
      of: { type: 'member' },
      minLength: 1,
      optional: "the voters in the target's member list",
      help: 'the members that clients connect to from then on',
    },
    pause: { type: 'duration', default: '5s', help: 'how long to wait before the next API server' },
  },
  effect: 'interrupted',
  isClusterWide: true,
  words: {
    noun: 'the change of endpoints',
    present: 'the API servers get new endpoints, one by one',
    past: 'the API servers got new endpoints',
    ends: 'all API servers have the new endpoints',
    mark: 'new endpoints',
    endMark: 'endpoints changed',
  },
  inject({ simulator, members, apiservers = [], finished, refused, track }, target, { endpoints, pauseUs }) {
    const listed =
      endpoints === undefined
        ? members.filter(({ id }) => target.voters.includes(id))
        : [...new Set(endpoints)].map((name) => members.find((member) => member.name === name)!);
    if (listed.length === 0) {
      refused?.(`${target.name} has no member list`);
      return undefined;
    }
    const changeAll = function* (): Process {
      for (const [i, apiserver] of apiservers.entries()) {
        if (i > 0) yield* sleep(simulator, pauseUs);
        yield* apiserver.changeEndpoints(listed);
      }
    };
    // This operation needs nothing from etcd, so it begins at once.
    track?.({ hasBegun: () => true });
    spawn(changeAll(), finished);
    return undefined;
  },
});
