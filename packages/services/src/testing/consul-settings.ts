import { defaultAgentConfig, withSettings } from '@steppe/config';
import type { ConsulSettings } from '@steppe/config/internal';

/** Settings for Consul with all defaults. */
export function exampleConsulSettings(settings: Partial<ConsulSettings>): ConsulSettings {
  const [found] = withSettings(defaultAgentConfig(), { consul: [{ name: 'default', settings }] }).consul;
  if (found === undefined) throw new Error('there is no Consul');
  return found;
}
