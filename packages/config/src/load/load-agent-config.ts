import { errorMessage, type Interfaces } from '@steppe/values';
import { resolveAddresses, resolveExampleAddresses } from '../addresses/resolve-addresses.js';
import { environmentLayer, flagsLayer, overridingEnvironmentLayer, type AgentFlags } from '../flags/agent-flags.js';
import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';
import { CONSUL_ADDRESS, consulSettings } from '../schema/consul-settings.js';
import { defaultsOf } from '../schema/field.js';
import { pathsIn, type Layer, type NamedLayer } from '../schema/layer.js';
import { mergeLayers } from '../schema/merge.js';
import { ignoredSettings } from '../validate/ignored-settings.js';
import { configWarnings, validateConfig } from '../validate/validate-config.js';
import { completeIntegrations } from './complete-integrations.js';
import type { ConfigFiles } from './config-files.js';
import { DEV_LAYER } from './dev-mode.js';
import { readSources } from './read-sources.js';

export interface LoadRequest {
  readonly flags: AgentFlags;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface LoadDeps {
  readonly files: ConfigFiles;
  readonly interfaces: Interfaces;
  /** Number of logical CPUs of the machine. */
  readonly cpuCount: number;
}

export interface LoadedConfig {
  readonly config: AgentConfig;
  /** Warnings for the operator; none of them prevents the start. */
  readonly warnings: readonly string[];
  /** The settings that files or flags have given, such as `acl.enabled` and `plugin.docker.config.pids_limit`. */
  readonly written: ReadonlySet<string>;
}

/** A configuration with only default values. */
export function defaultAgentConfig(): AgentConfig {
  return { ...defaultsOf(AGENT_SCHEMA), devMode: false, files: [] };
}

/**
 * Loads the configuration of an agent. Merges the defaults (including those of dev mode with `-dev`), the environment,
 * files and directories in order, and flags, then resolves addresses and validates the result.
 * @throws every code of this package
 */
export function loadAgentConfig(
  { flags, environment }: LoadRequest,
  { files, interfaces, cpuCount }: LoadDeps,
): LoadedConfig {
  const read = readSources(flags.config ?? [], files);
  return load({ flags, environment }, { ...read, files, cpuCount }, (config) => resolveAddresses(config, interfaces));
}

/**
 * Loads files that may be meant for another machine: an address or CPU that this one lacks is only a warning. The
 * result may have made-up addresses, so no agent must start with it.
 * @throws every code of this package
 */
export function loadForValidation(request: LoadRequest, { files, interfaces, cpuCount }: LoadDeps): LoadedConfig {
  // A pipe can be read only once.
  const read = readSources(request.flags.config ?? [], files);
  try {
    return load(request, { ...read, files, cpuCount }, (config) => resolveAddresses(config, interfaces));
  } catch (error) {
    const { warnings, ...loaded } = load(
      request,
      { ...read, files, cpuCount: Number.POSITIVE_INFINITY },
      resolveExampleAddresses,
    );
    return {
      ...loaded,
      warnings: [...warnings, `WARNING: An agent would not start on this machine: ${errorMessage(error)}`],
    };
  }
}

function load(
  { flags, environment }: LoadRequest,
  { sources, warnings, files, cpuCount }: ReturnType<typeof readSources> & Pick<LoadDeps, 'files' | 'cpuCount'>,
  withAddresses: (config: AgentConfig) => AgentConfig,
): LoadedConfig {
  const devMode = flags.dev === true;
  const ofFlags = flagsLayer(flags);
  const layers = [
    ...(devMode ? [DEV_LAYER] : []),
    // A `consul` block enables Consul, even without an address.
    ...(sources.some(({ layer }) => hasConsul(layer)) ? [CONSUL_LAYER] : []),
    environmentLayer(environment),
    ...sources.map(({ layer }) => layer),
    ofFlags,
    overridingEnvironmentLayer(environment),
  ];
  const merged = layers.reduce<AgentConfig>(
    (base, layer) => mergeLayers(base, layer, AGENT_SCHEMA),
    defaultAgentConfig(),
  );
  const completed = completeIntegrations(merged, { environment, layers, files });
  const config = withAddresses({ ...completed.settings, devMode, files: sources.map(({ file }) => file) });
  validateConfig(config, { cpuCount });
  const given = [...sources.map(({ layer }) => layer), ofFlags];
  const ignored = [...new Set(given.flatMap(ignoredSettings))];
  const ignoredWarning =
    ignored.length === 0 ? [] : [`WARNING: These settings have no effect in Steppe: ${ignored.join(', ')}`];
  const consulWarning = hasConsul(ofFlags) && consulSettings(config) === undefined ? [UNUSED_CONSUL_FLAGS] : [];
  const ofVariables = completed.warnings.map((warning) => `WARNING: ${warning}`);
  return {
    config,
    written: new Set(pathsIn(given)),
    warnings: [...warnings, ...ofVariables, ...configWarnings(config), ...ignoredWarning, ...consulWarning],
  };
}

const UNUSED_CONSUL_FLAGS =
  'WARNING: The -consul flags have no effect without -consul-address, CONSUL_HTTP_ADDR or an enabled consul block.';

const CONSUL_LAYER: Layer = { consul: [{ name: 'default', settings: { address: CONSUL_ADDRESS } }] };

const hasConsul = ({ consul = [] }: Layer): boolean =>
  (consul as readonly NamedLayer[]).some(({ name }) => name === 'default');
