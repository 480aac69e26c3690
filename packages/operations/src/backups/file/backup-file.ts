import { decodeJson } from '@steppe/domain/decoding/internal';
import { ChunkReader, verifyDigest } from '@steppe/runtime/internal';
import type { BackedUpUpload } from '@steppe/setup/internal';
import { fileProblem } from '@steppe/values/internal';
import { Decrypter, Encrypter, type Identity, type Recipient } from 'age-encryption';
import { createReadStream } from 'node:fs';
import * as v from 'valibot';

const SIZE = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const HEADER = v.object({ SteppeBackup: v.number(), Keys: v.unknown(), SnapshotSize: v.optional(SIZE) });
const UPLOAD_HEADER = v.object({ Namespace: v.string(), Digest: v.string(), Size: SIZE });
const AGE_MAGIC = 'age-encryption.org/v1\n';

export interface BackupFile {
  /** The reply of `/v1/operator/backup/keys`. */
  readonly keys: unknown;
  readonly snapshot: AsyncIterable<Uint8Array>;
  /** The uploads skip an unread snapshot. They share one stream, so each must be read before the next is requested. */
  readonly uploads?: AsyncIterable<BackedUpUpload> | undefined;
}

/** The versions of the plaintext. */
const FORMATS = { withoutUploads: 1, withUploads: 2 } as const;

/**
 * A backup is an age file. Its plaintext is a line of JSON, followed by a snapshot. Format 2 appends uploads, each
 * after a line of its own. Without uploads, format 1 is written, which older versions read.
 */
export async function* encryptBackup(
  { keys, snapshot, snapshotSize, uploads }: BackupFile & { readonly snapshotSize: number },
  recipient: Recipient,
): AsyncGenerator<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  const line = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);
  async function* plaintext(): AsyncGenerator<Uint8Array> {
    yield uploads === undefined
      ? line({ SteppeBackup: FORMATS.withoutUploads, Keys: keys })
      : line({ SteppeBackup: FORMATS.withUploads, Keys: keys, SnapshotSize: snapshotSize });
    yield* snapshot;
    for await (const { namespace, digest, size, content } of uploads ?? []) {
      yield line({ Namespace: namespace, Digest: digest, Size: size });
      yield* content;
    }
  }
  yield* await encrypter.encrypt(ReadableStream.from(plaintext()));
}

/** Decrypts a backup. It streams the snapshot and the uploads while `use` runs. */
export async function withBackupFile<T>(
  file: string,
  identity: Identity,
  use: (backup: BackupFile) => Promise<T>,
): Promise<T> {
  const plaintext = decryptFile(file, identity);
  try {
    const reader = new ChunkReader(plaintext, incomplete);
    const header = decodeJson(HEADER, (await reader.readLine()) ?? '', { subject: 'its header' });
    if (!Object.values(FORMATS).some((format) => format === header.SteppeBackup))
      throw new Error('it needs a newer version of Steppe');
    const snapshot = header.SnapshotSize === undefined ? reader.streamRest() : reader.stream(header.SnapshotSize);
    return await use({ keys: header.Keys, snapshot, uploads: readUploads(reader, snapshot) });
  } finally {
    await plaintext.return(undefined);
  }
}

async function* readUploads(reader: ChunkReader, snapshot: AsyncIterable<Buffer>): AsyncGenerator<BackedUpUpload> {
  for await (const _ of snapshot);
  for (let line = await reader.readLine(); line !== undefined; line = await reader.readLine()) {
    const header = decodeJson(UPLOAD_HEADER, line, { subject: 'the header of an upload' });
    const upload = { namespace: header.Namespace, digest: header.Digest, size: header.Size };
    const corrupt = (reason: string): Error => new Error(`its upload ${upload.digest} is corrupt: ${reason}`);
    yield { ...upload, content: verifyDigest(reader.stream(upload.size), upload, corrupt) };
  }
}

async function* decryptFile(file: string, identity: Identity): AsyncGenerator<Buffer> {
  const input = createReadStream(file);
  try {
    const reader = new ChunkReader(input[Symbol.asyncIterator](), incomplete);
    const magic = await reader.readAtMost(AGE_MAGIC.length).catch((error: unknown) => {
      throw new Error(fileProblem(file, error), { cause: error });
    });
    if (magic.toString('latin1') !== AGE_MAGIC) throw new Error('it is not from `steppe backup`');
    reader.unread(magic);
    yield* decrypt(reader.streamRest(), identity);
  } finally {
    input.destroy();
  }
}

async function* decrypt(encrypted: AsyncIterable<Uint8Array>, identity: Identity): AsyncGenerator<Buffer> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  try {
    for await (const { buffer, byteOffset, byteLength } of await decrypter.decrypt(ReadableStream.from(encrypted)))
      yield Buffer.from(buffer, byteOffset, byteLength);
  } catch (error) {
    // The library's errors have no codes.
    if (!String(error).includes('no identity matched')) throw incomplete(error);
    throw new Error('the passphrase is wrong', { cause: error });
  }
}

const incomplete = (cause?: unknown): Error => new Error('it is damaged or incomplete', { cause });
