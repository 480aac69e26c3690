import { constants, createPrivateKey, privateDecrypt, type KeyObject } from 'node:crypto';
import { isUtf8 } from 'node:buffer';
import { decodeBase64 } from '@steppe/values';
import { TEXT } from '../values/type.js';
import { stringArgument, textWithin } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

const TYPE = 'RSA PRIVATE KEY';

/** Decrypts PKCS #1 v1.5 data. */
export const rsaDecrypt: HclFunction = {
  parameters: [
    { name: 'ciphertext', type: TEXT },
    { name: 'privatekey', type: TEXT },
  ],
  returns: TEXT,
  call: ([ciphertext, key], { budget }) => {
    const given = stringArgument(ciphertext);
    const encrypted = decodeBase64(given);
    if (encrypted === undefined) {
      throw new FunctionError(`failed to decode input ${JSON.stringify(given)}: cipher text must be base64-encoded`);
    }
    const plain = decrypted(encrypted, readKey(stringArgument(key)));
    if (plain === undefined) throw new FunctionError('failed to decrypt: the key does not match the ciphertext');
    if (!isUtf8(plain)) throw new FunctionError('the decrypted text is not valid UTF-8');
    return textWithin(budget, plain.toString());
  },
};

function readKey(source: string): KeyObject {
  if (!source.includes('-----BEGIN ')) throw new FunctionError('failed to parse key: no key found');
  const start = source.indexOf(`-----BEGIN ${TYPE}-----`);
  const end = source.indexOf(`-----END ${TYPE}-----`, start);
  if (start === -1 || end === -1) throw new FunctionError(`failed to parse key: no key of type "${TYPE}" found`);
  const pem = `${source.slice(start, end)}-----END ${TYPE}-----`;
  if (pem.includes('ENCRYPTED')) throw new FunctionError('failed to parse key: the key is protected by a password');
  try {
    return createPrivateKey(pem);
  } catch {
    throw new FunctionError('failed to parse key: the key is corrupt');
  }
}

/**
 * Strips the padding by hand: Node refuses to, because of padding oracle attacks on servers that decrypt untrusted
 * data.
 */
function decrypted(encrypted: Buffer, key: KeyObject): Buffer | undefined {
  let padded: Buffer;
  try {
    padded = privateDecrypt({ key, padding: constants.RSA_NO_PADDING }, encrypted);
  } catch {
    return undefined;
  }
  const end = padded.indexOf(0, 2);
  // Format: 0, 2, at least eight nonzero bytes, 0, plaintext.
  return padded.readUInt16BE(0) === 2 && end >= 10 ? padded.subarray(end + 1) : undefined;
}
