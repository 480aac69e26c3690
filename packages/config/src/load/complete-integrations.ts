import type { Environment } from '@steppe/runtime/internal';
import { completeConsul, completeVault, type Completed } from '../flags/integration-variables.js';
import type { AgentConfig } from '../schema/agent-schema.js';
import { consulSettings } from '../schema/consul-settings.js';
import type { Layer, NamedLayer } from '../schema/layer.js';
import { vaultSettings, type VaultSettings } from '../schema/vault-settings.js';
import type { ConfigFiles } from './config-files.js';

interface Sources {
  readonly environment: Environment;
  /** From which the configuration was merged. */
  readonly layers: readonly Layer[];
  readonly files: ConfigFiles;
}

/**
 * Applies the variables of Consul and Vault, if the agent connects to them. They are no layer, because several of them
 * compete for one setting, and some have no key.
 * @throws CONFIG_INVALID
 */
export function completeIntegrations(
  config: AgentConfig,
  { environment, layers, files }: Sources,
): Completed<AgentConfig> {
  const context = (block: string, verificationKey: string) => ({
    environment,
    isVerificationSet: layers
      .flatMap((layer) => (layer[block] ?? []) as readonly NamedLayer[])
      .some(({ name, settings }) => name === 'default' && verificationKey in settings),
  });
  const ofConsul = consulSettings(config);
  const ofVault = config.client.enabled ? vaultSettings(config) : undefined;
  const consul = ofConsul && completeConsul(ofConsul, context('consul', 'verifySsl'), files);
  const vault = ofVault && completeVault(ofVault, context('vault', 'tlsSkipVerify'));
  return {
    settings: {
      ...config,
      consul: config.consul.map((block) => (consul && block === ofConsul ? consul.settings : block)),
      vault: config.vault.map((block) => (vault && block === ofVault ? vault.settings : block)),
    },
    warnings: [
      ...(consul?.warnings ?? []),
      ...(vault ? [...vault.warnings, ...commandVariableWarnings(vault.settings, environment)] : []),
    ],
  };
}

/** Only `setup vault` uses these variables. */
function commandVariableWarnings({ address }: VaultSettings, environment: Environment): readonly string[] {
  const addresses = ['VAULT_ADDR', 'VAULT_AGENT_ADDR'].filter((name) => (environment[name] || address) !== address);
  return [
    ...addresses.map((name) => `${name} has no effect on an agent, which uses vault.address.`),
    ...(environment['VAULT_TOKEN']
      ? ['VAULT_TOKEN has no effect on an agent: tasks log in with their identities.']
      : []),
  ];
}
