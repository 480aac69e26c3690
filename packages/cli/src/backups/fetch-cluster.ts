import { chooseBackup, CLUSTER_FILE, describeFile, readBackup, Restic } from '@steppe/operations/backups/internal';
import type { Backup, INIT_FLAGS } from '@steppe/setup/internal';
import { replaceFile } from '@steppe/runtime/internal';
import type { FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readPassphrase } from '../backup/passphrase.js';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { describeBackup, repositoryAt } from './fetch-backup.js';

/** A verified file of `steppe backup` on this machine. */
export interface FetchedBackup {
  readonly backup: Backup;
  readonly file: string;
  readonly passphrase: string;
  /** When the next backup of the cluster began, if there is one. Later backups of volumes belong to that. */
  readonly untilMs: number | undefined;
}

type Flags = Pick<FlagValues<typeof INIT_FLAGS>, 'repository' | 'passphrase-file'>;

export function requireClientIfAllLost(flags: Pick<FlagValues<typeof INIT_FLAGS>, 'all-lost' | 'client'>): void {
  if (flags['all-lost'] === true && flags.client !== true)
    throw new UsageError('-all-lost needs -client, because this machine gets the volumes');
}

/** Finds what `-restore` names. A download, which stays encrypted, is deleted when `use` has ended. */
export async function withClusterBackup<T>(
  wanted: string,
  { flags, io }: { readonly flags: Flags; readonly io: CliIo },
  use: (fetched: FetchedBackup) => Promise<T>,
): Promise<T> {
  const open = async (file: string, passphrase: string, untilMs?: number): Promise<T> => {
    const backup = await withErrorPrefix(`${wanted} cannot be restored: `, () => readBackup(file, passphrase));
    return use({ backup, file, passphrase, untilMs });
  };
  if (flags.repository === undefined) {
    if (wanted === 'latest' && !existsSync(wanted)) throw new UsageError('-restore=latest needs -repository');
    return open(wanted, await readPassphrase(flags['passphrase-file'], io, 'decrypt'));
  }
  const repository = await repositoryAt(flags.repository, flags, io);
  const restic = await Restic.open(repository, { environment: io.environment });
  const listing = await restic.list();
  const stored = chooseBackup(listing, wanted, CLUSTER_FILE);
  const next = listing.backups.find(
    ({ file, host, timeMs }) => file === CLUSTER_FILE && host === stored.host && timeMs > stored.timeMs,
  );
  if (stored.file !== CLUSTER_FILE)
    throw new Error(`${wanted} is a backup of ${describeFile(stored.file)}, and not of the cluster`);
  io.writeOut(`Reading ${describeBackup(stored)}.\n`);
  const directory = await mkdtemp(join(tmpdir(), 'steppe-restore-'));
  try {
    const file = join(directory, CLUSTER_FILE);
    await withErrorPrefix('Error reading the backup: ', () => replaceFile(file, restic.read(stored)));
    return await open(file, repository.passphrase, next?.timeMs);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
