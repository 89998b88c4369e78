/*
 * Draws maintenance plans that an operator might write, for scripts/random-scenarios.ts.
 *
 * A *plan* has two to five *steps*, each one of an operator's fifteen actions. The operator keeps track of the member list, so a step
 * names only members for which it makes sense, and leaves the previous step time to finish.
 */

import type { Document } from '../src/scenario/change.ts';
import { choicesFor, type Draw } from './comparing/choices.ts';

/** How long a trial continues after the last step should have finished, in seconds. */
const AFTERMATH_SEC = 10;
/** etcd refuses a membership change until the members have been connected for 5 s. */
const AFTER_JOINING_SEC = 8;

/** The member list, as the operator knows it. */
interface MemberList {
  voters: string[];
  learner: string | undefined;
  /** The machines that have not been added yet. */
  readonly spares: string[];
}

interface Action {
  isPossible(list: MemberList): boolean;
  /**
   * Draws the step's options, and updates the member list. `seconds` is the time until the next step.
   *
   * @param next the action that must follow, if there is one
   */
  draw(draw: Draw, list: MemberList, next: string | undefined): Document & { readonly seconds: number };
}

type Step = Document & { readonly action: string };

const isAlwaysPossible = () => true;
const atVoter = (more: Document = {}): Action => ({
  isPossible: isAlwaysPossible,
  draw: (draw, { voters }) => ({ target: draw('leader', ...voters), seconds: draw(1, 3), ...more }),
});

const ACTIONS: Readonly<Record<string, Action>> = {
  'change-members': {
    isPossible: isAlwaysPossible,
    draw(draw, list) {
      const isAdded = list.voters.length < 3 || (list.spares.length > 0 && draw(false, false, true));
      const target = isAdded ? list.spares.shift()! : draw(...list.voters);
      list.voters = isAdded ? [...list.voters, target] : list.voters.filter((name) => name !== target);
      return { change: isAdded ? 'add' : 'remove', target, seconds: isAdded ? AFTER_JOINING_SEC : 4 };
    },
  },
  'add-learner': {
    isPossible: ({ learner, spares }) => learner === undefined && spares.length > 0,
    draw(draw, list, next) {
      const [target, promote] = [list.spares.shift()!, next !== 'promote-learner' && draw(true, true, false)];
      if (promote) list.voters.push(target);
      else list.learner = target;
      return { target, promote, seconds: AFTER_JOINING_SEC };
    },
  },
  'promote-learner': {
    isPossible: ({ learner }) => learner !== undefined,
    draw(_, list) {
      const target = list.learner!;
      list.voters.push(target);
      list.learner = undefined;
      return { target, seconds: 2 };
    },
  },
  'replace-member': atVoter({ seconds: AFTER_JOINING_SEC + 2 }),
  'change-endpoints': atVoter({ target: 'leader', seconds: 2 }),
  'defragment-all': atVoter({ seconds: 3 }),
  'save-snapshot': atVoter(),
  'delete-keys': atVoter({ prefix: '/old/' }),
  disarm: atVoter(),
  restart: atVoter({ seconds: AFTER_JOINING_SEC }),
  'rolling-restart': {
    isPossible: isAlwaysPossible,
    draw: (draw, { voters }) => ({ target: draw(...voters), pause: '2s', seconds: 4 * voters.length + 4 }),
  },
  'move-leader': atVoter({ target: 'follower' }),
  defragment: atVoter(),
  compact: atVoter(),
  stop: atVoter({ for: '3s', seconds: 3 + AFTER_JOINING_SEC }),
};

/** The steps of one plan. It begins with `first`, or with the step that `first` needs. */
function drawSteps(draw: Draw, list: MemberList, first: string): { steps: Step[]; endSec: number } {
  const queue = first === 'promote-learner' ? ['add-learner', first] : [first];
  const steps: Step[] = [];
  let atSec = 2;
  for (const count = draw(2, 3, 4, 5); steps.length < count;) {
    const suits = (name: string) => name !== steps.at(-1)?.action && ACTIONS[name]!.isPossible(list);
    const action = queue.shift() ?? draw(...Object.keys(ACTIONS).filter(suits));
    const { seconds, ...options } = ACTIONS[action]!.draw(draw, list, queue[0]);
    steps.push({ at: `${atSec}s`, action, ...options });
    atSec += seconds;
  }
  return { steps, endSec: atSec + AFTERMATH_SEC };
}

/** @param name seeds the plan @param index the plan's number from 0; any fifteen plans in a row use all actions */
export function drawPlan(name: string, index: number): Document {
  const { draw } = choicesFor(name);
  const voters = Array.from({ length: draw(3, 3, 3, 5) }, (_, i) => `m${i + 1}`);
  const spares = ['n1', 'n2', 'n3'];
  const actions = Object.keys(ACTIONS);
  const list = { voters: [...voters], spares: [...spares], learner: undefined };
  const { steps, endSec } = drawSteps(draw, list, actions[index % actions.length]!);
  const usedSpares = spares.filter((spare) => !list.spares.includes(spare));
  return {
    name,
    cluster: {
      members: [...voters, ...usedSpares.map((spare) => ({ name: spare, spare: true }))],
      leader: 'm1',
      prefill: { ...draw({ size: '2MB', keys: 1000 }, { size: '10MB', keys: 4000 }), prefix: '/old/' },
    },
    network: { members: { egress: { delay: draw('2.5ms', '5ms', '10ms', '20ms') } } },
    client: { balancer: draw('round-robin', 'round-robin', 'round-robin', 'pick-leader') },
    workload: {
      kind: 'open-loop',
      rate: draw('20/s', '40/s'),
      operations: { put: 1, lget: 1 },
      timeout: draw('1s', '2s', '5s'),
    },
    faults: steps,
    stop: { after: `${endSec}s` },
  };
}
