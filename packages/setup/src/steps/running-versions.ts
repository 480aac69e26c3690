import { UNNAMED_VERSION, VERSION_HEADER, versionRefusal } from '@steppe/domain/internal';
import { isSteppeError } from '@steppe/values';
import { join } from 'node:path';
import { callAgent, type AgentApi } from '../cluster/agent-api.js';
import { parseServers } from '../connection/saved-connection.js';
import { failure } from '../errors.js';
import { readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint, parseEndpoint } from '../plan/endpoint.js';
import { readAccess } from './announce-restart.js';
import { serverApi } from './contact-region.js';
import { ownApi, type Installation } from './installation.js';

/** The timeout is short, so that a server that is down does not delay the command for long. */
const SERVER_TIMEOUT_MS = 3_000;

/** Reads the version from a reply to `/v1/agent/health`. The agent must be known to be a Steppe agent. */
export function versionInHealth(status: number, named: unknown): string | undefined {
  if (typeof named !== 'string') return status === 200 ? UNNAMED_VERSION : undefined;
  return /^[\w.+-]{1,40}$/.test(named) ? named : undefined;
}

const fetchVersion = (api: AgentApi, options?: { readonly timeoutMs: number }): Promise<string | undefined> =>
  callAgent(api, '/v1/agent/health?stale', options).then(
    ({ status, headers }) => versionInHealth(status, headers?.[VERSION_HEADER.toLowerCase()]),
    // The callers report an agent that does not answer in other ways.
    () => undefined,
  );

/** Fetches the version of the agent that answers on the installation's port. */
export const fetchOwnVersion = (installation: Installation): Promise<string | undefined> =>
  fetchVersion(ownApi(installation));

/**
 * Refuses to restart an agent whose version is too old for a direct upgrade to this one.
 * @throws SETUP_FAILED
 */
export function refuseOutdatedAgent({ layout, settings }: Installation, running: string | undefined): void {
  const refusal = versionRefusal(`The ${layout.role} ${settings.name}`, running);
  if (refusal !== undefined) throw failure(`${refusal}.\nIt was not restarted.`);
}

/**
 * Checks the versions of the servers that an agent has recorded, which needs no token.
 * @param outcome - a sentence that says what the command has done to the agent
 * @throws SETUP_FAILED if a server is too old
 */
export async function refuseOutdatedServers(agent: Installation, outcome: string, host: SetupHost): Promise<void> {
  const refusals = agent.layout.role === 'server' ? await askPeers(agent) : [await askAsNode(agent, host)];
  const lines = refusals.flatMap((refusal) => (refusal === undefined ? [] : `${refusal}.\n`));
  if (lines.length > 0) throw failure(`${lines.join('')}${outcome}`);
}

function askPeers(agent: Installation): Promise<readonly (string | undefined)[]> {
  const urls = parseServers(readIfPresent(join(agent.layout.dataDir, 'server-urls')) ?? '');
  return Promise.all(
    urls
      .flatMap((url) => parseEndpoint(url) ?? [])
      .map(async (server) => {
        const version = await fetchVersion(serverApi(agent, server), { timeoutMs: SERVER_TIMEOUT_MS });
        return versionRefusal(`The server at ${formatEndpoint(server)}`, version);
      }),
  );
}

/**
 * Checks the servers' version over RPC, because a client knows only their RPC addresses. It calls a method that was
 * added in 0.6.0, so older servers do not know it.
 */
async function askAsNode(agent: Installation, host: SetupHost): Promise<string | undefined> {
  const access = readAccess(agent, host);
  try {
    if (access !== undefined) await host.restartLink?.findLosses(access, Number.MAX_SAFE_INTEGER);
    return undefined;
  } catch (error) {
    const isOutdated = isSteppeError(error, 'RPC_METHOD_UNKNOWN');
    return isOutdated ? versionRefusal('A server of the region', UNNAMED_VERSION) : undefined;
  }
}
