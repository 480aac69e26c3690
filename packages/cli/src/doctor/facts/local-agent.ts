import { ConnectionFailed } from '@steppe/api';
import { connectionOptions, createClient, NodeTransport, type ConnectionOptions } from '@steppe/api/node';
import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { fetchRunningVersion } from '@steppe/setup/internal';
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

/** Requests have no token, and must reach an agent whose certificate has expired. */
const unverified = (config: AgentConfig): Partial<ConnectionOptions> => ({
  ...localConnection(config),
  caCert: '',
  tlsSkipVerify: true,
});

/** The version that the agent of a configuration runs; `undefined` if it does not tell. */
export const askLocalVersion = (config: AgentConfig, signal: AbortSignal | undefined): Promise<string | undefined> =>
  fetchRunningVersion(async (path) => {
    const transport = new NodeTransport(connectionOptions(unverified(config), {}));
    const response = await transport.send({ method: 'GET', path, headers: {}, ...(signal && { signal }) });
    for await (const _ of response.body);
    return response;
  });

export async function askLocalAgent(config: AgentConfig, deadline: Deadline): Promise<LocalAgent> {
  const client = createClient({ ...unverified(config), retries: 0 }, {});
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
