import { createPrivateKey, createPublicKey, type KeyPairKeyObjectResult } from 'node:crypto';

/**
 * Copies a result of `generateKeyPairSync`. Its keys share a mutex with the job that generated them, so Node.js 20 deadlocks
 * if it collects that job while it exports a key as JWK.
 */
export function detachKeyPair(generated: KeyPairKeyObjectResult): KeyPairKeyObjectResult {
  const privateKey = createPrivateKey(generated.privateKey.export({ format: 'pem', type: 'pkcs8' }));
  return { privateKey, publicKey: createPublicKey(privateKey) };
}
