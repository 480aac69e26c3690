/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { vaultSettings, vaultUrl } from '../schema/vault-settings.js';
export { drainSettings } from '../schema/drain-settings.js';
export type { DrainSettings } from '../schema/drain-settings.js';
export { statsdTargets } from '../schema/statsd-settings.js';
export type { StatsdTarget } from '../schema/statsd-settings.js';
export { readDataDiskSpace } from '../load/data-disk-space.js';
export type { DiskSpace } from '../load/data-disk-space.js';
export { vaultIdentitySettings } from '../schema/vault-identity-settings.js';
export { dnsServerSettings } from '../schema/discovery-settings.js';
export { parseRecursor } from '../validate/dns-block.js';
export { loadForValidation } from '../load/load-agent-config.js';
export { ConfigEditor } from '../load/config-editor.js';
export { joinQueryProblem, providerEntries, unknownJoinKeys } from '../join/join-entries.js';
export { isJoinQuery, parseJoinQuery, type JoinQuery, type JoinSettings } from '../join/join-query.js';
export { redactArguments } from '../flags/redact-arguments.js';
export { joinSecrets, redactJoinEntry } from '../join/join-secrets.js';
export { completeVault } from '../flags/integration-variables.js';
export { vaultTlsWarnings } from '../validate/unused-tls.js';
export { otlpSettings } from '../schema/otlp-settings.js';
export type { OtlpSettings } from '../schema/otlp-settings.js';
export { followInterface } from '../addresses/follow-interface.js';
export { CLIENT_AGENT_FLAGS } from '../flags/agent-flags.js';
export { readSources } from '../load/read-sources.js';
export { consulSettings, consulUrl } from '../schema/consul-settings.js';
export type { ConsulSettings } from '../schema/consul-settings.js';
export type { VaultSettings } from '../schema/vault-settings.js';
export { opensslCiphers } from '../validate/cipher-suites.js';
export { introductionEnforcement } from '../validate/client-introduction.js';
