import { Stanza, type Identity, type Recipient } from 'age-encryption';
import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto';

/** The base-two logarithm of scrypt's cost, as `age` chooses it. */
const WORK_FACTOR = 18;
/** A file must not be able to demand more than 1 GiB of memory. */
const MAX_WORK_FACTOR = 20;
const LABEL = 'age-encryption.org/v1/scrypt';
const CIPHER = 'chacha20-poly1305';
/** The nonce is fixed, because each salt wraps only one file key. */
const NONCE = Buffer.alloc(12);
const SALT_BYTES = 16;
const FILE_KEY_BYTES = 16;
const TAG = { authTagLength: 16 };

/**
 * The scrypt recipient and identity of the age format. The library's own derive the key in JavaScript, and again for
 * each reading of a file. This one derives it natively, and remembers it.
 */
export class PassphraseKey implements Identity {
  readonly #passphrase: string;
  readonly #derived = new Map<string, Promise<Buffer>>();

  constructor(passphrase: string) {
    this.#passphrase = passphrase;
  }

  /** Derives a key from a new salt. The recipient must encrypt only one file. */
  async deriveRecipient(workFactor: number = WORK_FACTOR): Promise<Recipient> {
    const salt = randomBytes(SALT_BYTES);
    const key = await this.#derive(salt, workFactor);
    return {
      wrapFileKey: (fileKey) => {
        const cipher = createCipheriv(CIPHER, key, NONCE, TAG);
        const body = Buffer.concat([cipher.update(fileKey), cipher.final(), cipher.getAuthTag()]);
        return [new Stanza(['scrypt', encodeSalt(salt), `${workFactor}`], body)];
      },
    };
  }

  /** Resolves to `null` unless the file was encrypted with this passphrase. @throws an `Error` for an invalid stanza */
  async unwrapFileKey(stanzas: readonly Stanza[]): Promise<Uint8Array | null> {
    const stanza = stanzas.find(({ args }) => args[0] === 'scrypt');
    if (stanza === undefined) return null;
    const { args, body } = stanza;
    const salt = Buffer.from(args[1] ?? '', 'base64');
    const workFactor = Math.trunc(Number(args[2]));
    const isCanonical = args.join(' ') === `scrypt ${encodeSalt(salt)} ${workFactor}`;
    const hasSizes = salt.length === SALT_BYTES && body.length === FILE_KEY_BYTES + TAG.authTagLength;
    if (stanzas.length > 1 || !isCanonical || !hasSizes || !(workFactor >= 1 && workFactor <= MAX_WORK_FACTOR))
      throw new Error('the scrypt stanza is invalid');
    const decipher = createDecipheriv(CIPHER, await this.#derive(salt, workFactor), NONCE, TAG);
    decipher.setAuthTag(body.subarray(FILE_KEY_BYTES));
    try {
      return Buffer.concat([decipher.update(body.subarray(0, FILE_KEY_BYTES)), decipher.final()]);
    } catch {
      return null;
    }
  }

  #derive(salt: Buffer, workFactor: number): Promise<Buffer> {
    const id = `${encodeSalt(salt)} ${workFactor}`;
    const options = { N: 2 ** workFactor, r: 8, p: 1, maxmem: 2 ** (MAX_WORK_FACTOR + 11) };
    const key =
      this.#derived.get(id) ??
      new Promise<Buffer>((resolve, reject) => {
        scrypt(this.#passphrase, Buffer.concat([Buffer.from(LABEL), salt]), 32, options, (error, derived) =>
          error === null ? resolve(derived) : reject(error),
        );
      });
    this.#derived.set(id, key);
    return key;
  }
}

const encodeSalt = (salt: Buffer): string => salt.toString('base64').replaceAll('=', '');
