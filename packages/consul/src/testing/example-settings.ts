import { defaultAgentConfig, resolveAddresses, withSettings, type AgentConfig } from '@steppe/config';
import { consulSettings, type ConsulSettings } from '@steppe/config/internal';

type Settings = Parameters<typeof withSettings>[1];

/** An agent at 10.0.0.1 that listens on all interfaces. */
export function exampleSettings(
  consul: Partial<ConsulSettings> = {},
  rest: Settings = {},
): { readonly config: AgentConfig; readonly settings: ConsulSettings } {
  const advertise = { http: '10.0.0.1', rpc: '10.0.0.1', serf: '10.0.0.1' };
  const blocks = [{ name: 'default', settings: { address: 'consul.example:8500', ...consul } }];
  const config = resolveAddresses(withSettings(defaultAgentConfig(), { advertise, consul: blocks, ...rest }), () => []);
  const settings = consulSettings(config);
  if (settings === undefined) throw new Error('there is no Consul');
  return { config, settings };
}
