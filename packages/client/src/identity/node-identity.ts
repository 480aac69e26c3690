import type { Random } from '@steppe/runtime';
import { makeDirectoryDurablySync, replaceFileSync } from '@steppe/runtime/internal';
import { Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { clientError } from '../errors.js';

/** The identity with which a node authenticates to the servers. */
export interface NodeIdentity {
  /** UUID. */
  readonly id: string;
  /** UUID that proves that later registrations come from the same node. */
  readonly secret: Secret;
}

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;

/**
 * Loads the identity from `stateDir` (files `client-id` and `secret-id`, readable only by their owner) and creates
 * missing directories and files. If the secret is missing, the node gets a new id too. Without a directory, returns a new
 * identity. Synchronous, so that the identity is known as soon as the runtime is created.
 * @throws CLIENT_IDENTITY_INVALID naming a file without a valid UUID; file system errors
 */
export function loadNodeIdentity(stateDir: string | undefined, { random }: { readonly random: Random }): NodeIdentity {
  const newId = (): string => random.uuid();
  // Secrets need real entropy, because the injected random source may be reproducible.
  const newSecret = (): string => randomUUID();
  if (stateDir === undefined) return { id: newId(), secret: new Secret(newSecret()) };
  createStateDirectory(stateDir);
  const [idFile, secretFile] = [join(stateDir, 'client-id'), join(stateDir, 'secret-id')];
  // Servers reject a known node id with a different secret, so a new secret needs a new id.
  const id = existsSync(secretFile) ? uuidIn(idFile, newId) : writeNew(idFile, newId());
  return { id, secret: new Secret(uuidIn(secretFile, newSecret)) };
}

/** Creates the directory, private to the agent's user, unless it exists. */
export function createStateDirectory(path: string): void {
  // Its parents may be shared with other users, who need to traverse them.
  makeDirectoryDurablySync(dirname(path));
  makeDirectoryDurablySync(path, 0o700);
}

function uuidIn(file: string, create: () => string): string {
  const known = readIfExists(file);
  if (known === undefined) return writeNew(file, create());
  if (UUID.test(known)) return known;
  // The message must not show the content, which may be a corrupt secret.
  throw clientError(
    { code: 'CLIENT_IDENTITY_INVALID', file },
    `${file} does not contain a UUID; restore it, or delete it to join as a new node, which stops this node's tasks and keeps their data`,
  );
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function writeNew(file: string, uuid: string): string {
  replaceFileSync(file, `${uuid}\n`);
  return uuid;
}
