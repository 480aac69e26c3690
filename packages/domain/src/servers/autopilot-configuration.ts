import { formatDurationMs, quote } from '@steppe/values/internal';
import { duration, fieldInvalid, flag, integer, wireSchema, type WireField, type WireOf } from '../wire/wire-schema.js';

/** The region's settings for its servers, `/v1/operator/autopilot/configuration`. */
export const AUTOPILOT_CONFIGURATION_WIRE = wireSchema('AutopilotConfiguration', {
  /** Whether dead servers are removed as soon as others replace them. */
  cleanupDeadServers: flag('CleanupDeadServers'),
  /** Maximum lag of a healthy server, in milliseconds. */
  lastContactThresholdMs: durationText('LastContactThreshold'),
  /** Maximum number of changes that a healthy server may trail the leader by. */
  maxTrailingLogs: count('MaxTrailingLogs'),
  /** Minimum number of servers to keep when dead ones are removed. */
  minQuorum: count('MinQuorum'),
  /** How long a new server must be healthy before it becomes a voter, in milliseconds. */
  serverStabilizationTimeMs: durationText('ServerStabilizationTime'),
  // Settings of Nomad Enterprise, kept without effect.
  enableRedundancyZones: flag('EnableRedundancyZones'),
  disableUpgradeMigration: flag('DisableUpgradeMigration'),
  enableCustomUpgrades: flag('EnableCustomUpgrades'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
export type AutopilotConfiguration = WireOf<typeof AUTOPILOT_CONFIGURATION_WIRE>;

/** Initial configuration of a region. */
export const DEFAULT_AUTOPILOT_CONFIGURATION: AutopilotConfiguration = Object.freeze({
  ...AUTOPILOT_CONFIGURATION_WIRE.empty,
  cleanupDeadServers: true,
  lastContactThresholdMs: 200,
  maxTrailingLogs: 250,
  serverStabilizationTimeMs: 10_000,
});

/** Milliseconds; a string such as `30s` in JSON. */
function durationText(name: string): WireField<number> {
  const field = duration(name);
  return {
    ...field,
    decode: (value, path) => {
      try {
        if (typeof value === 'string') return field.decode(value, path);
      } catch {
        // Reported below, because a number is not accepted here.
      }
      throw fieldInvalid(path, 'a duration such as "30s"', value);
    },
    encode: formatDurationMs,
    write: (ms) => quote(formatDurationMs(ms)),
  };
}

/** An integer that is not negative. */
function count(name: string): WireField<number> {
  const field = integer(name);
  return {
    ...field,
    decode: (value, path) => {
      const decoded = field.decode(value, path);
      if (decoded < 0) throw fieldInvalid(path, 'at least 0', value);
      return decoded;
    },
  };
}
