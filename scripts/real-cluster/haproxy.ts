/*
 * Puts HAProxy in front of the API servers. Users' connections go round robin. Each kubelet has a port that prefers one API server, so
 * that the nodes begin spread as in the model.
 */

import { writeFileSync } from 'node:fs';
import type { ControlPlane } from '../../src/tools/verify/real/control-plane.ts';
import type { Processes } from '../../src/tools/verify/real/processes.ts';

/** Fixed ports are free, since a trial has a network of its own. */
export const USERS_PORT = 6443;
/** @param apiserver its index */
export const portThatPrefers = (apiserver: number): number => USERS_PORT + 1 + apiserver;

const COMMON_SETTINGS = `global
  maxconn 2000
defaults
  mode tcp
  balance roundrobin
  option allbackups
  option redispatch
  timeout connect 5s
  timeout client 1h
  timeout server 1h`;

interface HaproxyParts {
  readonly processes: Processes;
  readonly plane: ControlPlane;
  readonly checkIntervalUs: number;
  /** Adds a line to the trial's timeline. */
  readonly note: (text: string) => void;
}

export function startHaproxy({ processes, plane, checkIntervalUs, note }: HaproxyParts): void {
  // A single API server is not checked, since the model has no load balancer in that case.
  const servers = (checks: (index: number) => string): readonly string[] =>
    plane.ports.map(
      (port, i) => `  server apiserver${i + 1} 127.0.0.1:${port} ${plane.ports.length > 1 ? checks(i) : ''}`,
    );

  const lines = [COMMON_SETTINGS, 'listen users', `  bind 127.0.0.1:${USERS_PORT}`, '  option httpchk GET /readyz'];
  lines.push(...servers(() => `check inter ${checkIntervalUs}us check-ssl ca-file ${plane.file('ca.pem')}`));
  for (const preferred of plane.machines) {
    lines.push(`listen kubelets${preferred + 1}`, `  bind 127.0.0.1:${portThatPrefers(preferred)}`);
    lines.push(...servers((i) => `track users/apiserver${i + 1} ${i === preferred ? '' : 'backup'}`));
  }
  writeFileSync(plane.file('haproxy.cfg'), `${lines.join('\n')}\n`);

  processes.start('haproxy', ['haproxy', '-db', '-f', plane.file('haproxy.cfg')], {
    onLine(line) {
      const change = /Server users\/(apiserver\d+ is \w+)/.exec(line)?.[1];
      if (change !== undefined) note(`HAProxy: ${change}`);
    },
  });
}
