/*
 * How long tests wait before they assume a hang. These limits do not check speed: a long test can take several times its usual
 * time while real servers or compilers use the same cores.
 */

const MINUTE_MS = 60_000;

/** For a short test, which usually takes less than a second. */
export const SHORT_DEADLINE_MS = 2 * MINUTE_MS;

/** For a long test, and for any process that a test starts. */
export const LONG_DEADLINE_MS = 15 * MINUTE_MS;

/** For one step of a long test, such as waiting for an element on a page. It expires first, so that the error names the step. */
export const STEP_DEADLINE_MS = 5 * MINUTE_MS;
