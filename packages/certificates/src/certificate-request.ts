import { createPrivateKey, type KeyObject } from 'node:crypto';
import { certificateError } from './errors.js';
import { ACCEPTED_KEYS, isAcceptedKey } from './keys.js';
import { loadX509 } from './load-x509.js';

/** Several times the size of a request with the largest accepted key. */
const MAX_REQUEST_LENGTH = 8_192;

const invalid = (problem: string, cause?: unknown): Error =>
  certificateError('CERTIFICATE_REQUEST_INVALID', `the certificate request ${problem}`, cause);

/**
 * A certificate request in PEM, which proves possession of a key. It has no names: the issuer chooses them.
 * @param key - a private key in PEM
 * @throws CERTIFICATE_REQUEST_INVALID for a type of key that issuers do not accept
 */
export async function createCertificateRequest(key: string): Promise<string> {
  const privateKey = createPrivateKey(key);
  checkKey(privateKey);
  return (await loadX509()).signRequest(privateKey);
}

/** The public key of a request that this key has signed. @throws CERTIFICATE_REQUEST_INVALID */
export async function readRequestedKey(pem: string): Promise<KeyObject> {
  if (pem.length > MAX_REQUEST_LENGTH) throw invalid(`is longer than ${MAX_REQUEST_LENGTH} characters`);
  const { parseRequest } = await loadX509();
  let request: ReturnType<typeof parseRequest>;
  try {
    request = parseRequest(pem);
  } catch (error) {
    throw invalid('is not PKCS #10 in PEM', error);
  }
  checkKey(request.key);
  if (!(await request.isSigned())) throw invalid('is not signed by its key');
  return request.key;
}

function checkKey(key: KeyObject): void {
  if (!isAcceptedKey(key)) throw invalid(`needs a key that is ${ACCEPTED_KEYS}`);
}
