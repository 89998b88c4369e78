import type { RaftConfig } from '../../../../src/model/raft/types.ts';

/** Derives a node's settings from the settings that a script specifies. */
export type ConfigChange = (config: RaftConfig) => RaftConfig;

/** Replaces some settings in every node. */
export function evolveConfig(overrides: Partial<RaftConfig>): ConfigChange {
  return (config) => ({ ...config, ...overrides });
}
