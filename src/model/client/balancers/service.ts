import { balancer } from '../policy.ts';
import { tryInTurn } from './pick-first.ts';
import { pickIfReady } from './pick-results.ts';

/**
 * Stands in for one address in front of all members: a Kubernetes Service, a TCP load balancer or `etcd gateway`. These balance
 * connections, so all calls of a client go to one random member until that connection ends.
 *
 * Model: the `service` balancer does not check readiness, and does not add a network hop. A real Kubernetes Service stops sending
 * new connections to a member that fails its readiness probe. Real clients that reconnect during a long fault therefore fare better
 * than simulated ones.
 */
export const service = balancer({
  name: 'service',
  summary: 'each connection to a random member, as behind a Kubernetes Service or a TCP load balancer',
  phrase: 'through [one Service]',
  explanation: 'each client stays with a random member until its connection ends',
  remember: (channel, env) => tryInTurn(channel, () => env.stream('shuffle').shuffled(env.endpoints)),
  newPicker: (_ready, _env, _shared, memory) => ({ pick: () => pickIfReady(memory.chosen) }),
});
