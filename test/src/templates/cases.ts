import { CLUSTER_CASES } from './cluster-cases.js';
import { CONSUL_CASES } from './consul-cases.js';
import { FUNCTION_CASES } from './function-cases.js';
import { certificateCases, VAULT_CASES } from './vault-cases.js';

/** The templates that both Steppe and Nomad render, by subject. */
export const CASES: Readonly<Record<string, readonly string[]>> = {
  'pure functions': FUNCTION_CASES,
  'variables and services': CLUSTER_CASES,
  Vault: VAULT_CASES,
  certificates: certificateCases('pem'),
  'certificate bundles': certificateCases('pem_bundle'),
  Consul: CONSUL_CASES,
};
