/**
 * Vault tokens and secrets for tasks, by workload identity.
 * @packageDocumentation
 */
export { VAULT_METRICS } from './metrics.js';
