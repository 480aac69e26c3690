// Stores RSA keys that the regions of all tests reuse, because generating a key costs more than starting an agent.
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

const TEST_KEYS = fileURLToPath(new URL('../../.cache/test-keys.json', import.meta.url));
/** More than any test uses at the same time. */
const COUNT = 8;

/** Creates the keys if there are none yet. */
function createTestKeys() {
  if (existsSync(TEST_KEYS)) return;
  // Exporting the keys afterwards can deadlock Node.js 20, in a garbage collection.
  const options = { modulusLength: 2048, publicKeyEncoding: { format: 'jwk' }, privateKeyEncoding: { format: 'jwk' } };
  const keys = Array.from({ length: COUNT }, () => generateKeyPairSync('rsa', options));
  mkdirSync(dirname(TEST_KEYS), { recursive: true });
  const unfinished = `${TEST_KEYS}.${process.pid}`;
  writeFileSync(unfinished, JSON.stringify(keys));
  renameSync(unfinished, TEST_KEYS);
}

/**
 * Makes Web Crypto return the stored keys in turn. It still generates keys of other kinds.
 * @param {number} first - the position of the first key
 * @param {number} limit - how many to return, after which keys are generated again
 */
export function reuseTestKeys(first = 0, limit = Infinity) {
  const { subtle } = globalThis.crypto;
  const generateKey = subtle.generateKey.bind(subtle);
  let keys;
  let next = first;
  subtle.generateKey = async (algorithm, extractable, usages) => {
    if (algorithm.name !== 'RSASSA-PKCS1-v1_5' || algorithm.modulusLength !== 2048 || next >= first + limit) {
      return generateKey(algorithm, extractable, usages);
    }
    createTestKeys();
    keys ??= JSON.parse(readFileSync(TEST_KEYS, 'utf8'));
    const pair = keys[next % keys.length];
    next += 1;
    const [publicKey, privateKey] = await Promise.all([
      subtle.importKey('jwk', pair.publicKey, algorithm, true, ['verify']),
      subtle.importKey('jwk', pair.privateKey, algorithm, extractable, ['sign']),
    ]);
    return { publicKey, privateKey };
  };
}
