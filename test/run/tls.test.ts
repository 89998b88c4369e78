// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

/** The setup on which TLS was measured: one machine with two cores, and data in memory. */
const TESTBED = `
cluster: { version: "3.4", disk: memory, shared-cores: 2, leader: m1 }
`;

function metricsOf(text: string, set: Readonly<Record<string, string>>): Readonly<Record<string, number>> {
  const { metrics } = runScenario(resolved(`name: tls\n${TESTBED}${text}`, set), OPTIONS).result;
  return Object.fromEntries(Object.entries(metrics).map(([name, { value }]) => [name, value]));
}

describe('TLS', () => {
  const requests = (operation: string, tls: string) =>
    metricsOf(
      `client: { balancer: { name: fixed, to: leader } }
workload: { kind: sequential, operations: { ${operation}: 1 }, value-size: 1000B, count: 2000 }`,
      { 'cluster.tls': tls },
    );

  it.each(['put', 'lget'])(
    'adds 0.13 to 0.22 ms of leader CPU time per %s, and almost none on the client',
    (operation) => {
      const [plain, secure] = [requests(operation, 'off'), requests(operation, '1.3')];
      const moreUs = (name: string): number => ((secure[name]! - plain[name]!) * 1e6) / 2000;
      expect(moreUs('cpu_m1')).toBeGreaterThan(130);
      expect(moreUs('cpu_m1')).toBeLessThan(220);
      expect(moreUs('cpu_m2')).toBeLessThan(20);
      expect(moreUs('cpu_clients')).toBeLessThan(20);
      const median = `${operation}_latency_median`;
      expect(secure[median]! - plain[median]!).toBeLessThan(0.22);
    },
  );

  const serving = (tls: string, delay: string): number =>
    metricsOf('workload: { kind: kube-apiserver-init, version: "1.34" }\nstop: { after: 10s }', {
      'cluster.tls': tls,
      'network.members.egress.delay': delay,
    })['serving']!;

  // Seen in six starts of Kubernetes 1.34.3 on etcd 3.4.23: 0.5 to 1 s.
  it('delays API server start-up by 0.5 to 1 s, because its 63 clients connect sequentially', () => {
    const later = serving('1.3', '0ms') - serving('off', '0ms');
    expect(later).toBeGreaterThan(0.5);
    expect(later).toBeLessThan(1);
  });

  it('adds a round trip to each new connection, and two with version 1.2', () => {
    const plain = serving('off', '30ms');
    const trips = (tls: string): number => (serving(tls, '30ms') - plain) / (63 * 0.03);
    expect(trips('1.3')).toBeGreaterThan(1.1);
    expect(trips('1.3')).toBeLessThan(1.5);
    expect(trips('1.2')).toBeGreaterThan(2.1);
    expect(trips('1.2')).toBeLessThan(2.5);
    expect(trips('{clients: "1.3"}')).toBeCloseTo(trips('1.3'), 0);
    expect(trips('{members: "1.3"}')).toBeCloseTo(0, 0);
  });
});
