import { decodeJson } from '@steppe/domain/decoding/internal';
import { verifySnapshot, type VerifiedSnapshot } from '@steppe/region/internal';
import { decodeRegionKeys, type Backup } from '@steppe/setup/internal';
import { Secret } from '@steppe/values';
import { Decrypter, Encrypter } from 'age-encryption';
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import * as v from 'valibot';
import { fileProblem } from '../shared/named-file.js';

const FORMAT = 1;
const HEADER = v.object({ SteppeBackup: v.number(), Keys: v.unknown() });
const AGE_MAGIC = 'age-encryption.org/v1\n';

export interface VerifiedBackup extends Backup, Pick<VerifiedSnapshot, 'counts' | 'unreadableVariables'> {}

/**
 * A backup is an age file. Its plaintext is a line of JSON, followed by a snapshot: unlike tar, that needs no size in
 * advance, so the snapshot is encrypted as it arrives.
 * @param keys - the reply of `/v1/operator/backup/keys`
 */
export async function* encryptBackup(
  keys: object,
  snapshot: AsyncIterable<Uint8Array>,
  passphrase: string,
): AsyncGenerator<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  async function* plaintext(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${JSON.stringify({ SteppeBackup: FORMAT, Keys: keys })}\n`);
    yield* snapshot;
  }
  yield* await encrypter.encrypt(ReadableStream.from(plaintext()));
}

/** Reads a backup into memory, and checks all that a restore depends on. @throws an `Error` that says what is wrong with it */
export async function readBackup(file: string, passphrase: string, nowMs: number): Promise<VerifiedBackup> {
  const plaintext = await decryptFile(file, passphrase);
  const end = plaintext.indexOf('\n');
  const header = decodeJson(HEADER, plaintext.toString('utf8', 0, end), { subject: 'its header' });
  if (header.SteppeBackup !== FORMAT) throw new Error('it needs a newer version of Steppe');
  const keys = decodeRegionKeys(header.Keys, nowMs);
  const snapshot = plaintext.subarray(end + 1);
  const secret = keys.StateSecret === '' ? undefined : new Secret(keys.StateSecret);
  const { summary, managementToken, ...content } = await verifySnapshot(Readable.from(snapshot), secret);
  if (managementToken === undefined)
    throw new Error(
      'all of its management tokens expire; `steppe acl token create -type=management` creates one that does not',
    );
  const { sha256: id, createdMs = 0 } = summary;
  return { ...content, id, createdMs, keys, snapshot, token: managementToken.reveal() };
}

async function decryptFile(file: string, passphrase: string): Promise<Buffer> {
  const encrypted = await readFile(file).catch((error: unknown) => {
    throw new Error(fileProblem(file, error), { cause: error });
  });
  if (encrypted.toString('latin1', 0, AGE_MAGIC.length) !== AGE_MAGIC)
    throw new Error('it is not from `steppe backup`');
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase);
  try {
    const { buffer, byteOffset, byteLength } = await decrypter.decrypt(encrypted);
    return Buffer.from(buffer, byteOffset, byteLength);
  } catch (error) {
    // The library's errors have no codes.
    const isLocked = String(error).includes('no identity matched');
    throw new Error(isLocked ? 'the passphrase is wrong' : 'it is damaged or incomplete', { cause: error });
  }
}
