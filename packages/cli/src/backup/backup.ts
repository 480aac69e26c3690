import type { ApiClient } from '@steppe/api';
import { encodeTimestamp } from '@steppe/domain/internal';
import { readBackup, writeBackup, type BackupSummary } from '@steppe/operations/backups/internal';
import { replaceFile } from '@steppe/runtime/internal';
import { INIT_FLAGS, type Backup } from '@steppe/setup/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatTime } from '../format/time.js';
import { fileArgument } from '../operator/snapshot-file.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand } from '../shared/command.js';
import { requireNewFile } from '../shared/new-file.js';
import { readPassphrase } from './passphrase.js';

export const backup = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    'passphrase-file': INIT_FLAGS['passphrase-file'],
    verify: { kind: 'bool', usage: 'only check an existing backup, which needs no agent' },
    'extract-snapshot': {
      kind: 'string',
      value: 'file',
      usage: 'like -verify, and write its snapshot to this file, unencrypted',
    },
    'restore-uploads': { kind: 'bool', usage: 'like -verify, and send its uploads to the region' },
  },
  takes: '<file>',
  help: 'Writes the state, uploads, keys and settings of the region to a new, encrypted file, and verifies it. Needs a management token. The data in volumes is not included. `steppe init -restore` restores it. Exit code 2 if the file lacks some uploads.',
  run: async ({ flags, args, io }) => {
    const file = fileArgument(args);
    const { 'passphrase-file': passphraseFile, 'extract-snapshot': target } = flags;
    if (flags.verify === true || flags['restore-uploads'] === true || target !== undefined) {
      if (target !== undefined) await requireNewFile(target);
      const found = await openBackup(file, passphraseFile, io);
      printSummary(`Verified ${file}.`, found, io);
      if (flags['restore-uploads'] === true) await restoreUploads(found, createCommandClient({ flags, io }), io);
      if (target === undefined) return exitCodeOf(found);
      await replaceFile(target, found.snapshot);
      io.writeOut(`Wrote its snapshot to ${target}, which is not encrypted.\n`);
      return exitCodeOf(found);
    }
    await requireNewFile(file);
    const passphrase = await readPassphrase(passphraseFile, io, 'encrypt');
    const source = {
      connect: (): ApiClient => createCommandClient({ flags, io }),
      region: connectionOf({ flags, io }).region,
    };
    const made = await withErrorPrefix('No backup was written: ', () => writeBackup(file, passphrase, source));
    printSummary(`Wrote and verified ${file}. Keep it and its passphrase outside the cluster.`, made, io);
    // The server may have closed the first connection while the verification kept this process busy.
    await withErrorPrefix('The backup is complete, but the region has not recorded it: ', () =>
      createCommandClient({ flags, io }).put('/v1/operator/backup/verified', { created: made.createdMs }),
    );
    return exitCodeOf(made);
  },
});

/** Exit code 2 keeps a script from deleting older backups, which may have the only copy of an upload. */
const exitCodeOf = ({ missingUploads }: BackupSummary): number => (missingUploads.length === 0 ? 0 : 2);

/** Decrypts and verifies an existing backup. */
async function openBackup(
  file: string,
  passphraseFile: string | undefined,
  io: CliIo,
): Promise<BackupSummary & Backup> {
  const passphrase = await readPassphrase(passphraseFile, io, 'decrypt');
  return withErrorPrefix(`${file} cannot be restored: `, () => readBackup(file, passphrase));
}

async function restoreUploads(backup: Backup, client: ApiClient, io: CliIo): Promise<void> {
  await backup.forEachUpload(async ({ namespace, digest, size, content }) => {
    await client.upload('/v1/upload/{digest}', { digest, namespace, size }, content);
    io.writeOut(`Sent the upload ${digest} of the namespace ${namespace}.\n`);
  });
}

function printSummary(
  title: string,
  { keys, createdMs, counts, unreadableVariables, uploads, missingUploads }: BackupSummary,
  io: CliIo,
): void {
  io.writeOut(`${title}
Region    = ${keys.Region}
Created   = ${formatTime(encodeTimestamp(createdMs))}
Jobs      = ${counts.jobs}
Nodes     = ${counts.nodes}
Variables = ${counts.variables - unreadableVariables.length} of ${counts.variables} decrypted
Uploads   = ${uploads.length - missingUploads.length} of ${uploads.length}
The data in volumes is not included: back it up with \`steppe app volume save\` or your own tools.
`);
  for (const key of unreadableVariables) io.writeError(`Warning: the variable ${key} cannot be decrypted\n`);
  for (const { namespace, digest } of missingUploads)
    io.writeError(`Warning: no server had the upload ${digest} of the namespace ${namespace}\n`);
}
