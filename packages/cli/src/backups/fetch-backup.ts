import type { ApiClient } from '@steppe/api';
import { statusOf } from '@steppe/api/internal';
import { encodeTimestamp } from '@steppe/domain/internal';
import {
  checkRepository,
  describeFile,
  readStoredSecrets,
  Restic,
  variablesIn,
  type BackupListing,
  type Repository,
  type StoredBackup,
} from '@steppe/operations/backups/internal';
import { INIT_FLAGS } from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { readPassphrase } from '../backup/passphrase.js';
import { formatAge, formatTime } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';

export const REPOSITORY_FLAGS = {
  repository: {
    kind: 'string',
    usage: 'restic repository, with its credentials in the environment; default that of `steppe backups enable`',
  },
  'passphrase-file': INIT_FLAGS['passphrase-file'],
} as const satisfies FlagTable;

type Flags = FlagValues<typeof REPOSITORY_FLAGS>;

export const SHORT_ID = 8;

/** The repository at an address, with the secrets that the user has given. */
export async function repositoryAt(url: string, flags: Flags, io: CliIo): Promise<Repository> {
  const credentials = variablesIn(io.environment);
  checkRepository({ url, credentials });
  return { url, credentials, passphrase: await readPassphrase(flags['passphrase-file'], io, 'decrypt') };
}

/** Returns the repository that `-repository` names, or else that of the cluster's scheduled backups. */
export async function findRepository(flags: Flags, io: CliIo, connect: () => ApiClient): Promise<Repository> {
  if (flags.repository !== undefined) return repositoryAt(flags.repository, flags, io);
  if (flags['passphrase-file'] !== undefined) throw new UsageError('-passphrase-file needs -repository');
  const stored = await readStoredSecrets(connect()).catch((cause: unknown) => {
    if (statusOf(cause) !== 403) throw cause;
    throw new Error("Only a management token can use the cluster's repository. Pass one, or -repository", { cause });
  });
  if (stored === undefined) throw new Error('The cluster has no scheduled backups. Name a repository with -repository');
  return stored.repository;
}

/** Opens a repository, and lists its backups. If other regions share it, only those of the client's region count. */
export async function listOwnBackups(
  repository: Repository,
  client: ApiClient,
  io: CliIo,
): Promise<{ readonly restic: Restic; readonly listing: BackupListing }> {
  const restic = await Restic.open(repository, { environment: io.environment });
  const listing = await restic.list();
  const hosts = new Set(listing.backups.map(({ host }) => host));
  if (hosts.size < 2) return { restic, listing };
  const { RegionID } = await client.get('/v1/join/status/{id}', { id: 'none' });
  return { restic, listing: { ...listing, backups: listing.backups.filter(({ host }) => host === RegionID) } };
}

export function describeBackup({ id, file, timeMs, isTorn }: StoredBackup): string {
  const time = encodeTimestamp(timeMs);
  return `the backup ${id.slice(0, SHORT_ID)} of ${describeFile(file)}, made at ${formatTime(time)} (${formatAge(time, Date.now())})${isTorn ? ', which may be torn' : ''}`;
}
