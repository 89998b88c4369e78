import { diagnosisReport } from './diagnosis-report.js';
import { endpointStatus } from './endpoint-status.js';
import { etcdctlText } from './etcdctl-text.js';
import { fioResult } from './fio.js';
import type { InputFormat } from './format.js';
import { etcdLog } from './log.js';
import { manifest } from './manifest.js';
import { memberList } from './member-list.js';
import { mtrReport } from './mtr.js';
import { pingOutput } from './ping.js';
import { prometheusAnswer } from './prometheus-answer.js';
import { roundTripTable } from './round-trips.js';
import { scrapeFormat } from './scrape.js';
import { systemdUnit } from './systemd-unit.js';
import { commandLine, variables } from './variables.js';

/**
 * All formats, in the order in which they are tried. A log may have other formats pasted between its lines, so it comes first.
 * Almost any text can look like a table, so the RTT table comes last.
 */
export const FORMATS: readonly InputFormat[] = [
  etcdLog,
  scrapeFormat,
  prometheusAnswer,
  endpointStatus,
  memberList,
  etcdctlText,
  diagnosisReport,
  systemdUnit,
  manifest,
  commandLine,
  variables,
  fioResult,
  pingOutput,
  mtrReport,
  roundTripTable,
];
