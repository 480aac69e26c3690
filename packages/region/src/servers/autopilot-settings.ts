import { DEFAULT_AUTOPILOT_CONFIGURATION, type AutopilotConfiguration } from '@steppe/domain/internal';
import type { Phase, Startable } from '@steppe/runtime';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY } from '@steppe/state/internal';
import { InitialRow, type InitialRowDeps } from '../settings/initial-row.js';

/** The region's current settings for its servers, or the default ones. */
export function autopilotSettings(reader: StateReader): AutopilotConfiguration {
  return reader.get(AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY) ?? DEFAULT_AUTOPILOT_CONFIGURATION;
}

export interface AutopilotSettingsOptions {
  /** Settings of a new region. */
  readonly initial: AutopilotConfiguration;
}

/** Writes the settings for the servers of the region. The region's first leader creates them. */
export class AutopilotSettings implements Startable {
  readonly name = 'autopilot-settings';
  readonly phase: Phase = 'membership';
  readonly #initial: InitialRow<AutopilotConfiguration>;
  readonly #state: StateStore;

  constructor({ initial }: AutopilotSettingsOptions, deps: InitialRowDeps) {
    const row = { table: AUTOPILOT_CONFIGURATION, key: AUTOPILOT_CONFIGURATION_KEY, row: initial };
    this.#initial = new InitialRow({ ...row, what: 'autopilot configuration' }, deps);
    this.#state = deps.state;
  }

  start(): Promise<void> {
    return this.#initial.start();
  }

  async stop(): Promise<void> {
    this.#initial.stop();
  }

  /**
   * @param cas - writes only if the settings have this index
   * @returns whether they were written
   */
  set(given: AutopilotConfiguration, cas: number | undefined): Promise<Indexed<boolean>> {
    return this.#state.transact((tx) => {
      if (cas !== undefined && autopilotSettings(tx).modifyIndex !== cas) return false;
      tx.put(AUTOPILOT_CONFIGURATION, given);
      return true;
    });
  }
}
