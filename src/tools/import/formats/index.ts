import { diagnosisReport } from './diagnosis-report.ts';
import { endpointStatus } from './endpoint-status.ts';
import { etcdctlText } from './etcdctl-text.ts';
import { fioResult } from './fio.ts';
import type { InputFormat } from './format.ts';
import { etcdLog } from './log.ts';
import { manifest } from './manifest.ts';
import { memberList } from './member-list.ts';
import { mtrReport } from './mtr.ts';
import { pingOutput } from './ping.ts';
import { prometheusAnswer } from './prometheus-answer.ts';
import { roundTripTable } from './round-trips.ts';
import { scrapeFormat } from './scrape.ts';
import { systemdUnit } from './systemd-unit.ts';
import { commandLine, variables } from './variables.ts';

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
