/**
 * Agent configuration: reads HCL and JSON files, flags and environment variables, and returns one validated value.
 * @packageDocumentation
 */
export type { AgentConfig } from './schema/agent-schema.js';
export { artifactSettings } from './schema/artifact-settings.js';
export { templateSettings } from './schema/template-settings.js';
export type { TemplateSettings } from './schema/template-settings.js';
export type { ArtifactSettings } from './schema/artifact-settings.js';
export type { FreeForm } from './schema/field.js';
export type { Layer } from './schema/layer.js';

export type { AgentSettings } from './schema/agent-settings.js';
export { devAgentConfig } from './load/dev-agent-config.js';
export { withSettings } from './load/with-settings.js';
export { defaultAgentConfig, loadAgentConfig } from './load/load-agent-config.js';
export type { LoadDeps, LoadedConfig, LoadRequest } from './load/load-agent-config.js';
export { diskFiles } from './load/config-files.js';
export type { ConfigFiles } from './load/config-files.js';
export { diffConfig, reloadedConfig } from './load/diff.js';
export type { ConfigDiff } from './load/diff.js';
export { machineInterfaces } from './addresses/machine-interfaces.js';
export { resolveAddresses } from './addresses/resolve-addresses.js';

export { checkSettings } from './validate/check-settings.js';
export { AGENT_FLAGS, parseAgentFlags } from './flags/agent-flags.js';
export type { AgentFlags } from './flags/agent-flags.js';
export { parseGoFlags } from '@steppe/values';

export { encodeAgentConfig } from './wire/encode-agent-config.js';
export type { VersionWire } from './wire/encode-agent-config.js';
