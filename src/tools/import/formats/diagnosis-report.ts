import { fitting, isObject, list, number, object, type Shaped, text } from '../../../engine/shape.ts';
import { readExposition } from '../exposition.ts';
import type { ParsedInput } from '../parsed-input.ts';
import { memberStatusOf, statusShape } from './endpoint-status.ts';
import type { InputFormat } from './format.ts';
import { checkShape, parseWithIds } from './json-text.ts';
import { listedMembers, memberListShape } from './member-list.ts';

// A "shape" validates parsed JSON, and returns a list of problems. A key that ends in `?` is optional.
const linesByMetric = fitting<Readonly<Record<string, readonly string[]>>>(
  "lines of a scrape, by the metric's name",
  (value) => isObject(value) && Object.values(value).every((lines) => list(text)(lines, '').length === 0),
);
const reportShape = object({
  'input?': object({ 'db-quota-bytes?': number }),
  results: list(
    object({
      'memberList?': memberListShape,
      'epStatusList?': list(object({ 'endpoint?': text, 'epStatus?': statusShape })),
      'epMetricsList?': list(object({ 'endpoint?': text, 'epMetrics?': linesByMetric })),
    }),
  ),
});
type Report = Shaped<typeof reportShape>;

/** Source: etcd-diagnosis, examples/etcd_diagnosis_report.json. */
export const diagnosisReport: InputFormat = {
  summary: 'an etcd-diagnosis report',
  get: '[etcd-diagnosis](https://github.com/ahrtr/etcd-diagnosis) writes etcd_diagnosis_report.json',
  tells: 'members, disks and RTTs, but no requests',
  read(content, source) {
    const report = parseWithIds(content) as Report | undefined;
    if (!Array.isArray(report?.results)) return undefined;
    checkShape(source, reportShape, report);
    const parsedInputs = report.results.flatMap(
      ({ memberList = {}, epStatusList = [], epMetricsList = [] }): readonly ParsedInput[] => [
        ...listedMembers(source, memberList),
        ...epStatusList.map(({ endpoint = '', epStatus = {} }) => memberStatusOf(source, endpoint, epStatus)),
        ...epMetricsList.map(({ endpoint = '', epMetrics = {} }): ParsedInput => {
          const lines = Object.values(epMetrics).flat();
          return { kind: 'member-scrape', source, endpoint, samples: readExposition(lines.join('\n')).withTotals() };
        }),
      ],
    );
    const quota = report.input?.['db-quota-bytes'];
    // `variables` is the form of settings that ranks lowest, and that implies nothing about the flags that it omits.
    if (quota !== undefined && quota > 0) {
      const flags = { 'quota-backend-bytes': String(quota) };
      return [...parsedInputs, { kind: 'settings', source, form: 'variables', flags }];
    }
    return parsedInputs;
  },
};
