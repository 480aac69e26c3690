import { defaultAgentConfig } from '@steppe/config';
import type { VaultSettings } from '@steppe/config/internal';

export function exampleSettings(settings: Partial<VaultSettings> = {}): VaultSettings {
  const [defaults] = defaultAgentConfig().vault;
  if (defaults === undefined) throw new Error('the configuration has no vault block');
  return { ...defaults, enabled: true, ...settings };
}
