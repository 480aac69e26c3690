import { Clock, Metrics, namedLogger, Random, token } from '@steppe/runtime/di';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { HostVolumeManager } from '../volumes/host-volume-manager.js';
import { ClientRuntimeOptions } from './tokens.js';

/** Aborted when the client stops. */
export const Shutdown = token<AbortController>('@steppe/client/Shutdown');

/** The drivers that the configuration allows, by name. */
export const EnabledDrivers = token<ReadonlyMap<string, TaskDriver>>('@steppe/client/EnabledDrivers');

/** `undefined` without a `VolumeLink`. */
export const HostVolumes = token<HostVolumeManager | undefined>('@steppe/client/HostVolumes');

/** Dependencies that most parts of the runtime share. */
export const COMMON = {
  options: ClientRuntimeOptions,
  clock: Clock,
  random: Random,
  logger: namedLogger('client'),
  metrics: Metrics,
} as const;
