/** Counts an apiserver's requests to etcd by kind, named as in the recordings of real start-ups, and the failed ones. */
export interface Tally extends Record<'get' | 'list' | 'count' | 'create' | 'update' | 'dial', number> {
  health: number;
  watch: number;
  lease_grant: number;
  errors: number;
  /** Reads of the store's revision alone; missing in releases that have none. */
  revision?: number;
}

export const newTally = (): Tally => ({
  get: 0,
  list: 0,
  count: 0,
  create: 0,
  update: 0,
  dial: 0,
  health: 0,
  watch: 0,
  lease_grant: 0,
  errors: 0,
});
