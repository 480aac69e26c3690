import { block, bool, duration, int, strings, type ConfigOf, type FreeForm } from './field.js';
import { formSettings } from './form-settings.js';

/** Zero attempts means unlimited. */
const retry = {
  attempts: int(12, { zeroCounts: true }),
  backoff: duration('250ms'),
  max_backoff: duration('1m'),
};

/** What `client { template { … } }` may contain. */
export const TEMPLATE_SETTINGS = {
  /** Functions that templates may not call; `*` is a wildcard. */
  function_denylist: strings('replace', { default: ['executeTemplate', 'plugin', 'writeToFile'], emptyCounts: true }),
  /** The old name of `function_denylist`. */
  function_blacklist: strings('replace'),
  disable_file_sandbox: bool(),
  /** How long changes are debounced before a file is rendered again, unless the template overrides it. */
  wait: block({ min: duration('5s'), max: duration('4m') }),
  /** Bounds for the `wait` of templates. */
  wait_bounds: block({ min: duration(), max: duration() }),
  block_query_wait_time: duration('5m'),
  /** Nomad's name of `block_query_wait_time`, which it overrides. */
  block_query_wait: duration(),
  nomad_retry: block(retry),
  consul_retry: block(retry),
  vault_retry: block(retry),
  max_stale: duration('87600h', { zeroCounts: true }),
  /** Whether templates read Consul with the agent's token, instead of without one. */
  use_client_consul_token: bool(),
  /** How often secrets without a lease are read again. */
  vault_default_lease_duration: duration('5m'),
};

export type TemplateSettings = ConfigOf<typeof TEMPLATE_SETTINGS>;

/**
 * Returns the settings for templates with all defaults.
 * @param form - `client.template` of a configuration
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for an invalid configuration built in code
 */
export function templateSettings(form: FreeForm): TemplateSettings {
  const settings = formSettings(form, TEMPLATE_SETTINGS, 'client.template');
  return { ...settings, blockQueryWaitTimeMs: settings.blockQueryWaitMs || settings.blockQueryWaitTimeMs };
}
