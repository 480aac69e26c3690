import type { ApiClient } from '@steppe/api';
import { unlessWithoutAcl } from '@steppe/apps/internal';
import { BACKUPS_JOB, type OperatorSession } from '@steppe/operations/backups/internal';
import type { FlagValues } from '@steppe/values';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS } from '../shared/command.js';

export const NOT_ENABLED = 'Backups are off. `steppe backups enable REPOSITORY` turns them on.';

export interface BackupsSession extends OperatorSession {
  readonly io: CliIo;
}

/** Connects to the region, and refuses to continue without a management token. */
export async function openSession(flags: FlagValues<typeof CLIENT_FLAGS>, io: CliIo): Promise<BackupsSession> {
  const clientFor = (namespace: string): ApiClient => createCommandClient({ flags: { ...flags, namespace }, io });
  const client = clientFor(BACKUPS_JOB.namespace);
  const token = await unlessWithoutAcl(client.get('/v1/acl/token/self'));
  if (token === undefined || token.AccessorID === 'acls-disabled')
    throw new Error('Scheduled backups need a region with ACLs, because servers hand out their keys only then.');
  if (token.Type !== 'management') throw new Error('This command needs a management token.');
  return { client, clientFor, io, warn: warnTo(io), caller: token.AccessorID };
}
