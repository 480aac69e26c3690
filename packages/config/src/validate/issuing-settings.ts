import { resolve } from 'node:path';
import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';

/** Checks the settings with which agents issue and renew certificates. */
export function issuingProblem({ tls, server }: AgentConfig): readonly [key: string, message: string] | undefined {
  if (tls.caKeyFile !== '' && !server.enabled) {
    return ['tls.ca_key_file', 'tls.ca_key_file belongs on servers only: whoever has this key can act as a server'];
  }
  if (tls.caKeyFile !== '' && !tls.rpc) return ['tls.ca_key_file', 'tls.ca_key_file requires tls.rpc'];
  if (!tls.autoRenew) return undefined;
  if (!tls.rpc) return ['tls.auto_renew', 'tls.auto_renew requires tls.rpc'];
  if (server.enabled && tls.caKeyFile === '') {
    return ['tls.auto_renew', 'tls.auto_renew requires tls.ca_key_file on a server, which signs its own certificate'];
  }
  const files = [tls.caFile, tls.certFile, tls.keyFile, tls.caKeyFile].filter(Boolean).map((path) => resolve(path));
  return new Set(files).size === files.length
    ? undefined
    : ['tls.auto_renew', 'tls.auto_renew replaces files, so each setting of tls must name a file of its own'];
}

export const issuingWarnings = ({ tls }: AgentConfig): readonly string[] =>
  tls.caKeyFile === '' && tls.certificateTtlMs !== AGENT_SCHEMA.tls.block.certificate_ttl.default
    ? ['WARNING: tls.certificate_ttl has no effect without tls.ca_key_file: the issuing server sets the lifetime.']
    : [];
