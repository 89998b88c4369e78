/** @param dist URL of the build, with a trailing slash */
export function prepareWrites(
  dist: string,
  writes: 'sequential' | 'clients',
): Promise<{ run(): { events: number }; puts: number }>;
