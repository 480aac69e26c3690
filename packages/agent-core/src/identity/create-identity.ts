import type { AgentConfig } from '@steppe/config';
import type { Random } from '@steppe/runtime';
import { makeDirectoryDurablySync, replaceFileSync } from '@steppe/runtime/internal';
import { SteppeError } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AgentIdentity } from './agent-identity.js';

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const FILE = 'server-id';

/**
 * Creates the identity of an agent from its configuration. A server stores its UUID in `<data_dir>/server/server-id`;
 * in dev mode it gets a new one at each start.
 * @throws SERVER_ID_INVALID naming the file if it does not contain a UUID
 */
export function createIdentity(
  config: AgentConfig,
  { hostName, random }: { readonly hostName: string; readonly random: Random },
): AgentIdentity {
  const { name, region, datacenter, server, client } = config;
  return {
    nodeName: name === '' ? hostName : name,
    region,
    datacenter,
    serverId: server.enabled ? ensureServerId(serverDir(config), random) : undefined,
    roles: { server: server.enabled, client: client.enabled },
  };
}

/** Directory for a server's persistent data; `undefined` if it stores none. */
export function serverDir({ devMode, dataDir, server }: AgentConfig): string | undefined {
  if (devMode || dataDir === '') return undefined;
  return server.dataDir === '' ? join(dataDir, 'server') : server.dataDir;
}

/** Directory for the persistent data of a client agent; `undefined` if it stores none. */
export function clientDir({ client, dataDir, devMode }: AgentConfig): string | undefined {
  if (client.stateDir !== '') return client.stateDir;
  return devMode || dataDir === '' ? undefined : join(dataDir, 'client');
}

/** Directories with the persistent data of the agent's roles. */
export function stateDirs(config: AgentConfig): readonly string[] {
  return [
    config.server.enabled ? serverDir(config) : undefined,
    config.client.enabled ? clientDir(config) : undefined,
  ].filter((directory) => directory !== undefined);
}

function ensureServerId(directory: string | undefined, random: Random): string {
  if (directory === undefined) return random.uuid();
  const file = join(directory, FILE);
  const known = readIfExists(file);
  if (known !== undefined) {
    if (UUID.test(known)) return known;
    throw new SteppeError(
      { code: 'SERVER_ID_INVALID', file },
      `${file} does not contain a UUID; remove it to generate a new one`,
    );
  }
  const id = random.uuid();
  // The parent directory is shared: it also contains the directories of tasks that run as other users.
  makeDirectoryDurablySync(dirname(directory));
  makeDirectoryDurablySync(directory, 0o700);
  replaceFileSync(file, `${id}\n`);
  return id;
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
