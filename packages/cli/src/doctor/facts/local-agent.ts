import { ConnectionFailed } from '@steppe/api';
import { createClient, type ConnectionOptions } from '@steppe/api/node';
import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { joinHostPort } from '@steppe/values/internal';
import { readHealth, type CheckResult } from './agent-facts.js';
import type { Deadline } from './deadline.js';
import type { Fact } from './fact.js';
import { isForbidden, roleOf } from './installations.js';

/** The health of the agent of a configuration, or why it cannot be asked although it may run. */
export type LocalAgent = Fact<readonly CheckResult[] | { readonly silence: string }>;

const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** How to reach the agent of a configuration from its own machine. */
export function localConnection(config: AgentConfig): Partial<ConnectionOptions> {
  const { addresses, ports, tls, region } = config;
  const [bound = ''] = addresses.http.replace(/[[\]]/g, '').split(/\s+/);
  const host = LOOPBACK_OF[bound] ?? bound;
  const address = `http${tls.http ? 's' : ''}://${joinHostPort(host, ports.http)}`;
  if (!tls.http) return { address };
  return {
    address,
    caCert: fileInEffect(tls.caFile, config.dataDir),
    tlsServerName: `${roleOf(config)}.${region}.nomad`,
    ...(tls.verifyHttpsClient && { clientCert: tls.certFile, clientKey: tls.keyFile }),
  };
}

export async function askLocalAgent(config: AgentConfig, deadline: Deadline): Promise<LocalAgent> {
  // The request has no token, and must reach an agent whose certificate has expired.
  const client = createClient({ ...localConnection(config), caCert: '', tlsSkipVerify: true, retries: 0 }, {});
  let unknown: string | undefined;
  const health = await deadline.attempt((options) =>
    readHealth(client, options).catch((error: unknown) => {
      if (isForbidden(error) && !(error instanceof ConnectionFailed))
        unknown = 'its TLS key cannot be read: run this command as root';
      throw error;
    }),
  );
  if ('value' in health) return health;
  return unknown === undefined ? { value: { silence: health.missing } } : { missing: unknown };
}
