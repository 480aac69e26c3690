import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { NodeAccess, RestartLoss } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { printable } from '../cluster/agent-api.js';
import { readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint, parseEndpoint } from '../plan/endpoint.js';
import type { PlannedRestart } from '../plan/planned-restart.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { readAgentData } from './agent-data.js';
import { readTrustedCas, type Installation } from './installation.js';

const REMEMBERED = v.object({ servers: v.array(v.string()) });
/** A pause up to the default `heartbeat_grace` is safe, even if the agent is stopped just before a heartbeat is due. */
const SAFE_PAUSE_MS = 10_000;
const MAX_NAMED_JOBS = 20;

/**
 * Reads the credentials and servers of a client. Returns `undefined` for a server, and for a client that has never run.
 */
export function readAccess({ layout, settings }: Installation, host: SetupHost): NodeAccess | undefined {
  const { node, directory } = readAgentData(layout, host);
  const cert = readIfPresent(layout.certificate);
  if (layout.role !== 'client' || node === undefined || cert === undefined) return undefined;
  const remembered = tryDecodeJson(REMEMBERED, readIfPresent(join(directory, 'servers.json')) ?? '')?.servers ?? [];
  const servers = [...settings.servers, ...remembered].flatMap(
    (text) => parseEndpoint(text, DEFAULT_SETTINGS.rpcPort) ?? [],
  );
  return {
    nodeId: node.id,
    secretId: node.secret,
    region: settings.region,
    servers: [...new Set(servers.map(formatEndpoint))],
    tls: { ca: readTrustedCas(layout), cert, key: readFileSync(layout.key, 'utf8') },
  };
}

/**
 * Asks the servers to wait for a client that is about to be stopped. If they cannot be reached, the restart goes on,
 * because it may be what fixes the connection.
 */
export async function announceRestart(agent: Installation, host: SetupHost): Promise<PlannedRestart | undefined> {
  const { restartLink, clock } = host;
  const access = readAccess(agent, host);
  if (access === undefined || restartLink === undefined) return undefined;
  const grant = await restartLink.announce(access).catch((error: unknown) => {
    host.warn(`The servers could not be told of the restart: ${printable(errorMessage(error))}`);
    return undefined;
  });
  if (grant !== undefined && grant.waitMs > 0)
    host.print(
      `The servers wait up to ${Math.round(grant.waitMs / 1_000)} seconds for the client, before they replace its tasks.`,
    );
  return { atMs: clock.monotonic(), index: grant?.index };
}

/** Warns if a client that is ready again has lost tasks during its restart, or may have. */
export async function reportLosses(agent: Installation, restart: PlannedRestart, host: SetupHost): Promise<void> {
  const { restartLink, clock } = host;
  const pauseMs = clock.monotonic() - restart.atMs;
  const access = readAccess(agent, host);
  const losses =
    access === undefined || restart.index === undefined
      ? undefined
      : await restartLink?.findLosses(access, restart.index).catch(() => undefined);
  const took = `The restart took ${Math.round(pauseMs / 1_000)} seconds`;
  if (losses === undefined && pauseMs > SAFE_PAUSE_MS) {
    const cause = restart.index === undefined ? 'did not know of it' : 'do not tell what it has cost';
    host.warn(
      `${took}, and the servers ${cause}, so they may have replaced tasks. \`steppe node status ${access?.nodeId.slice(0, 8) ?? ''}\` shows that.`,
    );
  }
  if (losses !== undefined && losses.length > 0)
    host.warn(`${took}, so the servers gave the client up, and stopped or replaced its tasks of: ${listJobs(losses)}.`);
}

function listJobs(losses: readonly RestartLoss[]): string {
  const names = losses.map(({ namespace, jobId }) =>
    printable(namespace === 'default' ? jobId : `${jobId} (namespace ${namespace})`),
  );
  const rest = names.length - MAX_NAMED_JOBS;
  return `${names.toSorted().slice(0, MAX_NAMED_JOBS).join(', ')}${rest > 0 ? `, and ${rest} more` : ''}`;
}
