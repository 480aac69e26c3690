import { verifySnapshot, type Upload, type VerifiedSnapshot } from '@steppe/region/internal';
import { SystemClock } from '@steppe/runtime';
import { decodeRegionKeys, type Backup } from '@steppe/setup/internal';
import { uploadKey } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { withBackupFile, type BackupFile } from './backup-file.js';
import { PassphraseKey } from './passphrase-key.js';

type VerifiedState = Omit<Backup, 'snapshot' | 'forEachUpload'> &
  Pick<VerifiedSnapshot, 'counts' | 'unreadableVariables' | 'uploads'>;

export interface BackupSummary extends VerifiedState {
  /** Uploads that jobs name, and the file lacks. */
  readonly missingUploads: readonly Upload[];
}

/** Reads a backup and checks everything that a restore depends on. A rejection says what is wrong with the file. */
export async function readBackup(file: string, passphrase: string): Promise<BackupSummary & Backup> {
  const key = new PassphraseKey(passphrase);
  const summary = await withBackupFile(file, key, async (backup) => {
    const snapshot = await buffer(backup.snapshot);
    const state = await verifyState(backup.keys, () => Readable.from(snapshot));
    return { ...(await verifyUploads(backup, state)), snapshot };
  });
  const forEachUpload: Backup['forEachUpload'] = async (use) => {
    if (summary.uploads.length === 0) return;
    await withBackupFile(file, key, async ({ uploads = [] }) => {
      for await (const upload of uploads) await use(upload);
    });
  };
  return { ...summary, forEachUpload };
}

/** @param openSnapshot - reads the snapshot from its start */
export async function verifyState(
  given: unknown,
  openSnapshot: () => AsyncIterable<Uint8Array>,
): Promise<VerifiedState> {
  const keys = decodeRegionKeys(given, new SystemClock().now());
  const secret = keys.StateSecret === '' ? undefined : new Secret(keys.StateSecret);
  const { summary, managementToken, ...content } = await verifySnapshot(openSnapshot, secret);
  if (managementToken === undefined)
    throw new Error(
      'all of its management tokens expire; `steppe acl token create -type=management` creates one that does not',
    );
  const { sha256: id, createdMs = 0 } = summary;
  return { ...content, id, createdMs, keys, token: managementToken.reveal() };
}

/** Reads the file to its end, which checks the digest of each upload and the authentication tags of all of it. */
export async function verifyUploads({ uploads }: BackupFile, state: VerifiedState): Promise<BackupSummary> {
  const present = new Set<string>();
  for await (const upload of uploads ?? []) {
    for await (const _ of upload.content);
    present.add(uploadKey(upload));
  }
  return { ...state, missingUploads: state.uploads.filter((upload) => !present.has(uploadKey(upload))) };
}
