import type { AuthMethodConfig, ClientAssertion } from '@steppe/domain/internal';
import type { SigningKey } from '@steppe/state';
import { decodeAsciiText, errorMessage } from '@steppe/values';
import { SignJWT } from 'jose';
import {
  createHash,
  createPrivateKey,
  createSecretKey,
  randomUUID,
  X509Certificate,
  type KeyObject,
} from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';

const LIFETIME_S = 300;
const MAX_FILE_BYTES = 1_048_576;

type Header = Readonly<Record<string, string>>;

interface AssertionKey {
  readonly key: KeyObject;
  /** Identifies the key to the provider. */
  readonly header?: Header;
}

/** Signs the JWT with which a client authenticates instead of sending its secret (RFC 7523). */
export async function signAssertion(
  config: AuthMethodConfig,
  assertion: ClientAssertion,
  { rootKey, nowMs }: { readonly rootKey: SigningKey; readonly nowMs: number },
): Promise<string> {
  const now = Math.floor(nowMs / 1_000);
  const [first = config.oidcDiscoveryUrl, ...others] = assertion.audience;
  try {
    const { key, header } = await readKey(config, assertion, rootKey);
    return await new SignJWT({ jti: randomUUID(), iat: now, nbf: now - 1, exp: now + LIFETIME_S })
      .setIssuer(config.oidcClientId)
      .setSubject(config.oidcClientId)
      .setAudience(others.length === 0 ? first : [first, ...others])
      .setProtectedHeader({ typ: 'JWT', ...assertion.extraHeaders, ...header, alg: assertion.keyAlgorithm })
      .sign(key);
  } catch (error) {
    throw new Error(`cannot sign the client assertion: ${errorMessage(error)}`, { cause: error });
  }
}

async function readKey(
  { oidcClientSecret }: AuthMethodConfig,
  { keySource, privateKey }: ClientAssertion,
  rootKey: SigningKey,
): Promise<AssertionKey> {
  if (keySource === 'nomad') {
    return { key: createPrivateKey(rootKey.privateKey.reveal()), header: { kid: rootKey.id } };
  }
  if (keySource === 'client_secret') {
    return { key: createSecretKey(oidcClientSecret.reveal(), 'utf8') };
  }
  if (privateKey === undefined) throw new Error('PrivateKey is missing');
  const pem = privateKey.pemKey.reveal() || (await readPem('PemKeyFile', privateKey.pemKeyFile));
  const key = parsed('the private key', () => createPrivateKey(pem));
  return { key, header: await readKeyId(privateKey) };
}

async function readKeyId(settings: NonNullable<ClientAssertion['privateKey']>): Promise<Header> {
  const { keyId, keyIdHeader, pemCert, pemCertFile } = settings;
  if (keyId !== '') return { [keyIdHeader]: keyId };
  const pem = pemCert || (await readPem('PemCertFile', pemCertFile));
  const { raw } = parsed('the certificate', () => new X509Certificate(pem));
  const hash = createHash(keyIdHeader === 'x5t' ? 'sha1' : 'sha256');
  return { [keyIdHeader]: hash.update(raw).digest('base64url') };
}

/** Read for each login, so that the file can be replaced. */
async function readPem(setting: string, path: string): Promise<string> {
  const stats = await stat(path);
  // Reading a pipe or a device may never end.
  if (stats.isFile() && stats.size <= MAX_FILE_BYTES) return decodeAsciiText(await readFile(path), setting);
  throw new Error(`${setting} is not a regular file of at most 1 MiB`);
}

function parsed<T>(what: string, parse: () => T): T {
  try {
    return parse();
  } catch {
    throw new Error(`${what} is not in PEM format, or is encrypted`);
  }
}
