import { OPTIONAL_PROGRAMS } from '../../scripts/optional-programs.ts';

/** A test with any of these tags belongs to `npm run test:long`: it takes long, or needs a browser or a server. */
export const LONG_TAGS: readonly string[] = [
  'long',
  ...Object.keys(OPTIONAL_PROGRAMS).filter((name) => name !== 'bash'),
];
