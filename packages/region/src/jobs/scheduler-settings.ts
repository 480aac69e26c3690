import type { SchedulerConfiguration } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION, SCHEDULER_ALGORITHMS } from '@steppe/domain/internal';
import type { Phase, Startable } from '@steppe/runtime';
import type { Indexed, StateStore } from '@steppe/state';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { schedulerConfiguration } from '../scheduling/scheduling-state-view.js';
import { InitialRow, type InitialRowDeps } from '../settings/initial-row.js';

export interface SchedulerSettingsOptions {
  /** Configuration of a new region. */
  readonly initial: SchedulerConfiguration;
}

export type SchedulerSettingsDeps = InitialRowDeps;

/**
 * Writes the scheduler configuration, which all schedulers of the region share. The region's first leader creates it.
 */
export class SchedulerSettings implements Startable {
  readonly name = 'scheduler-settings';
  /** Starts before the workers. */
  readonly phase: Phase = 'membership';
  readonly #initial: InitialRow<SchedulerConfiguration>;
  readonly #state: StateStore;

  constructor({ initial }: SchedulerSettingsOptions, deps: SchedulerSettingsDeps) {
    const row = { table: SCHEDULER_CONFIGURATION, key: SCHEDULER_CONFIGURATION_KEY, row: initial };
    this.#initial = new InitialRow({ ...row, what: 'scheduler configuration' }, deps);
    this.#state = deps.state;
  }

  start(): Promise<void> {
    return this.#initial.start();
  }

  async stop(): Promise<void> {
    this.#initial.stop();
  }

  /**
   * @param cas - writes only if the configuration has this index
   * @returns whether it was written
   * @throws SCHEDULER_ALGORITHM_INVALID, and what a transaction throws
   */
  set(given: SchedulerConfiguration, cas: number | undefined): Promise<Indexed<boolean>> {
    const configuration = checkedConfiguration(given);
    return this.#state.transact((tx) => {
      if (cas !== undefined && schedulerConfiguration(tx).modifyIndex !== cas) return false;
      tx.put(SCHEDULER_CONFIGURATION, configuration);
      return true;
    });
  }
}

/** Fills in the defaults. @throws SCHEDULER_ALGORITHM_INVALID */
export function checkedConfiguration(given: SchedulerConfiguration): SchedulerConfiguration {
  const algorithm = given.algorithm || DEFAULT_SCHEDULER_CONFIGURATION.algorithm;
  if (!SCHEDULER_ALGORITHMS.includes(algorithm)) throw regionError('SCHEDULER_ALGORITHM_INVALID', algorithm);
  return { ...given, algorithm, preemption: given.preemption ?? NO_PREEMPTION };
}

const NO_PREEMPTION = { system: false, sysbatch: false, batch: false, service: false };
