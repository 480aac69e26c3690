import type { ApiClient } from '@steppe/api';
import {
  findTraefikPath,
  readStoredSecrets,
  readTraefik,
  TRAEFIK_FILE,
  type Chunks,
} from '@steppe/operations/backups/internal';
import { errorMessage } from '@steppe/values';
import { buffer } from 'node:stream/consumers';
import { warnTo } from '../app/event-printer.js';
import { listOwnBackups } from '../backups/fetch-backup.js';
import { trackProgress } from '../backups/transfer-session.js';
import type { CliIo } from '../shared/cli-io.js';

/** A machine that may need the program of the ingress. */
export interface TraefikHost {
  readonly has: (path: string) => Promise<boolean>;
  readonly install: (path: string, program: Buffer) => Promise<void>;
}

/** Gives a machine the Traefik of the ingress, from its node or else from the backups. A failure only warns. */
export async function provideTraefik(client: ApiClient, host: TraefikHost, io: CliIo): Promise<void> {
  const path = await findTraefikPath(client).catch(() => undefined);
  if (path === undefined || (await host.has(path))) return;
  const read = (chunks: Chunks): Promise<Buffer> => buffer(trackProgress(io, `Copying Traefik to ${path}`, chunks));
  const fromBackups = async (cause: unknown): Promise<Buffer> => {
    const repository = (await readStoredSecrets(client))?.repository;
    const opened = repository && (await listOwnBackups(repository, client, io));
    const backup = opened?.listing.backups.findLast(({ file }) => file === TRAEFIK_FILE);
    if (opened === undefined || backup === undefined) throw cause;
    return read(opened.restic.read(backup));
  };
  try {
    await host.install(path, await read(readTraefik({ client })).catch(fromBackups));
  } catch (error) {
    warnTo(io)(`Traefik was not copied (${errorMessage(error)}). Install it at ${path} before the ingress moves here.`);
  }
}
