import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { sendSteppeOnly } from '@steppe/api/internal';
import type { Upload } from '@steppe/region/internal';
import { renameDurably, replaceFile } from '@steppe/runtime/internal';
import type { BackedUpUpload } from '@steppe/setup/internal';
import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { encryptBackup, withBackupFile } from './backup-file.js';
import { PassphraseKey } from './passphrase-key.js';
import { withSpool } from './spool.js';
import { verifyState, verifyUploads, type BackupSummary } from './verify-backup.js';

/**
 * Writes a backup of the region, with memory that does not grow with the size of its jobs. The file gets its final name
 * only after it has been read back and verified.
 */
export async function writeBackup(
  file: string,
  passphrase: string,
  { connect, region }: { readonly connect: () => ApiClient; readonly region: string },
): Promise<BackupSummary> {
  const client = connect();
  const keys = await sendSteppeOnly('backups', () => client.post('/v1/operator/backup/keys'));
  if (region !== '' && region !== keys.Region)
    throw new Error(`this server has the keys of the region ${keys.Region}; pass a server of ${region} as -address`);
  const key = new PassphraseKey(passphrase);
  const unverified = `${file}.unverified`;
  try {
    // The derivation takes 256 MiB, so it runs while the server prepares the snapshot, and ends before that is read.
    const [recipient, { body }] = await Promise.all([key.deriveRecipient(), client.download('/v1/operator/snapshot')]);
    // The header of the file names the size of the snapshot and whether uploads follow, which only its end reveals.
    const { state, digest } = await withSpool(`${file}.spool`, body, async ({ size, digest, open }) => {
      const state = await verifyState(keys, open);
      const uploads = state.uploads.length === 0 ? undefined : downloadUploads(state.uploads, connect());
      await replaceFile(unverified, encryptBackup({ keys, snapshot: open(), snapshotSize: size, uploads }, recipient));
      return { state, digest };
    });
    const made = await withBackupFile(unverified, key, async (written) => {
      const hash = createHash('sha256');
      for await (const chunk of written.snapshot) hash.update(chunk);
      if (hash.digest('hex') !== digest) throw new Error('the file differs from what was written');
      return verifyUploads(written, state);
    });
    await renameDurably(unverified, file);
    return made;
  } finally {
    await rm(unverified, { force: true });
  }
}

/** Skips the uploads that the region has lost, because they must not prevent the backup of everything else. */
async function* downloadUploads(uploads: readonly Upload[], client: ApiClient): AsyncGenerator<BackedUpUpload> {
  // Most uploads are compressed already.
  const options = { headers: { 'Accept-Encoding': 'identity' } };
  for (const { namespace, digest, size } of uploads) {
    try {
      const { body } = await client.download('/v1/upload/{digest}', { digest, namespace }, options);
      yield { namespace, digest, size, content: body };
    } catch (error) {
      const isLost =
        error instanceof UnexpectedResponse && ['UPLOAD_NOT_FOUND', 'UPLOAD_UNAVAILABLE'].includes(error.code);
      if (!isLost) throw error;
    }
  }
}
