import { escapeXml } from './figures/figure-frame.ts';

/** The tests of one subject. */
export interface JunitSuite {
  readonly name: string;
  /** What the suite has printed. */
  readonly output?: string;
  readonly cases: readonly {
    readonly name: string;
    /** Why it was not run; undefined if it was. */
    readonly skipped: string | undefined;
    readonly failure: { readonly message: string; readonly details: string } | undefined;
  }[];
}

/** Test results as JUnit XML, in the subset on which CI servers agree. */
export function junitXml(suites: readonly JunitSuite[]): string {
  const countsOf = (cases: JunitSuite['cases']): string => {
    const failures = cases.filter(({ failure }) => failure !== undefined).length;
    return `tests="${cases.length}" failures="${failures}" errors="0" skipped="${cases.filter(({ skipped }) => skipped !== undefined).length}"`;
  };
  const lines = suites.flatMap(({ name, cases, output }) => [
    `  <testsuite name="${escapeXml(name)}" ${countsOf(cases)}>`,
    ...cases.map(({ name: test, skipped, failure }) => {
      const start = `    <testcase classname="${escapeXml(name)}" name="${escapeXml(test)}"`;
      if (skipped !== undefined) return `${start}><skipped message="${escapeXml(skipped)}"/></testcase>`;
      if (failure === undefined) return `${start}/>`;
      return `${start}><failure message="${escapeXml(failure.message)}">${escapeXml(failure.details)}</failure></testcase>`;
    }),
    ...(output ? [`    <system-out>${escapeXml(output)}</system-out>`] : []),
    '  </testsuite>',
  ]);
  const all = suites.flatMap(({ cases }) => cases);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="etcdsim" ${countsOf(all)}>`,
    ...lines,
    '</testsuites>',
    '',
  ].join('\n');
}
