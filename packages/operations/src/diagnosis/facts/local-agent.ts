import { ConnectionFailed } from '@steppe/api';
import { createClient, type ConnectionOptions } from '@steppe/api/node';
import { connectionOptions, NodeTransport } from '@steppe/api/node/internal';
import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { UNNAMED_VERSION, VERSION_HEADER } from '@steppe/domain/internal';
import { versionInHealth } from '@steppe/setup/internal';
import { joinHostPort } from '@steppe/values/internal';
import { readHealth, type CheckResult } from './agent-facts.js';
import type { Deadline } from './deadline.js';
import type { Fact } from './fact.js';
import { isForbidden, isFromSetup, roleOf } from './installations.js';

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

/**
 * These requests skip verification to reach an agent with an expired certificate. That is safe because they carry no
 * token.
 */
const unverified = (config: AgentConfig): Partial<ConnectionOptions> => ({
  ...localConnection(config),
  caCert: '',
  tlsSkipVerify: true,
});

/** Asks the agent of a configuration for its version. Resolves to `undefined` if the agent does not report one. */
export async function askLocalVersion(
  paths: readonly string[],
  config: AgentConfig,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  try {
    const transport = new NodeTransport(connectionOptions(unverified(config), {}));
    const request = { method: 'GET', path: '/v1/agent/health?stale', headers: {}, ...(signal && { signal }) };
    const response = await transport.send(request);
    for await (const _ of response.body);
    const version = versionInHealth(response.status, response.header(VERSION_HEADER.toLowerCase()));
    // Nomad names no version either, and may run with a configuration that was written by hand.
    return version === UNNAMED_VERSION && !paths.every(isFromSetup) ? undefined : version;
  } catch {
    // The callers have other ways to say that the agent is silent.
    return undefined;
  }
}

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
