import { bool, duration, type ConfigOf, type FreeForm } from './field.js';
import { formSettings } from './form-settings.js';

/** Keys of `client { drain_on_shutdown { … } }`. */
export const DRAIN_SETTINGS = {
  /** 0: no deadline. */
  deadline: duration('1h', { zeroCounts: true }),
  force: bool(),
  ignore_system_jobs: bool(),
};

export type DrainSettings = ConfigOf<typeof DRAIN_SETTINGS>;

/**
 * Returns the settings of `client.drain_on_shutdown` with their defaults; `undefined` without the block.
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for an invalid configuration built in code
 */
export const drainSettings = (form: FreeForm): DrainSettings | undefined =>
  form === null ? undefined : formSettings(form, DRAIN_SETTINGS, 'client.drain_on_shutdown');
