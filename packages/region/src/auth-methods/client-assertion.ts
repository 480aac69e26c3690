import type { AuthMethodConfig, ClientAssertion } from '@steppe/domain/internal';
import { createPrivateKey } from 'node:crypto';
import { isAbsolute } from 'node:path';

type AssertionKey = NonNullable<ClientAssertion['privateKey']>;

/** The algorithms of each source of keys; the first is the default. */
const ALGORITHMS: ReadonlyMap<string, readonly string[]> = new Map([
  ['nomad', ['RS256']],
  ['private_key', ['RS256', 'RS384', 'RS512']],
  ['client_secret', ['HS256', 'HS384', 'HS512']],
]);
/** Headers that the servers set. */
const OWN_HEADERS: readonly string[] = ['alg', 'kid', 'x5t', 'x5t#S256'];

/** Fills in the defaults of the client assertion. */
export function withAssertionDefaults(config: AuthMethodConfig): AuthMethodConfig {
  const assertion = config.oidcClientAssertion;
  if (assertion === undefined) return config;
  const { keySource, keyAlgorithm, audience, privateKey: key } = assertion;
  return {
    ...config,
    oidcClientAssertion: {
      ...assertion,
      keyAlgorithm: keyAlgorithm || (ALGORITHMS.get(keySource)?.[0] ?? ''),
      audience: audience.length > 0 ? audience : [config.oidcDiscoveryUrl],
      privateKey: key && { ...key, keyIdHeader: key.keyIdHeader || (key.keyId === '' ? 'x5t#S256' : 'kid') },
    },
  };
}

/** The problems of a client assertion with its defaults. None of them quotes a key. */
export function assertionProblems({ oidcClientAssertion, oidcClientSecret }: AuthMethodConfig): readonly string[] {
  if (oidcClientAssertion === undefined) return [];
  const { keySource, keyAlgorithm, privateKey, extraHeaders } = oidcClientAssertion;
  const algorithms = ALGORITHMS.get(keySource);
  if (algorithms === undefined) return [`KeySource must be one of ${[...ALGORITHMS.keys()].join(', ')}`];
  const problems: string[] = [];
  if (!algorithms.includes(keyAlgorithm)) {
    problems.push(`KeyAlgorithm must be one of ${algorithms.join(', ')} for the KeySource ${keySource}`);
  }
  // RFC 7518: the key of an HMAC is at least as long as its hash.
  const minBytes = Number(keyAlgorithm.slice('HS'.length)) / 8;
  if (keySource === 'client_secret' && Buffer.byteLength(oidcClientSecret.reveal()) < minBytes) {
    problems.push(`${keyAlgorithm} requires an OIDCClientSecret of at least ${minBytes} bytes`);
  }
  if (keySource === 'private_key') {
    problems.push(...(privateKey ? keyProblems(privateKey) : ['the KeySource private_key requires PrivateKey']));
  }
  const reserved = OWN_HEADERS.filter((name) => Object.hasOwn(extraHeaders, name));
  return [...problems, ...reserved.map((name) => `ExtraHeaders must not set ${name}`)];
}

function keyProblems({
  pemKey,
  pemKeyFile,
  keyId,
  keyIdHeader,
  pemCert,
  pemCertFile,
}: AssertionKey): readonly string[] {
  const problems: string[] = [];
  const key = pemKey.reveal();
  if (countOf(key, pemKeyFile) !== 1) problems.push('PrivateKey requires exactly one of PemKey and PemKeyFile');
  if (key !== '' && !isRsaKey(key)) problems.push('PemKey is not an unencrypted RSA private key in PEM format');
  if (countOf(keyId, pemCert, pemCertFile) !== 1) {
    problems.push('PrivateKey requires exactly one of KeyID, PemCert and PemCertFile');
  }
  if ([pemKeyFile, pemCertFile].some((path) => path !== '' && !isAbsolute(path))) {
    problems.push('PemKeyFile and PemCertFile must be absolute paths');
  }
  const headers = keyId === '' ? ['x5t#S256', 'x5t'] : ['kid'];
  if (!headers.includes(keyIdHeader)) {
    problems.push(`KeyIDHeader must be ${headers.join(' or ')} ${keyId === '' ? 'with a certificate' : 'with KeyID'}`);
  }
  return problems;
}

const countOf = (...values: readonly string[]): number => values.filter((value) => value !== '').length;

function isRsaKey(pem: string): boolean {
  try {
    return createPrivateKey(pem).asymmetricKeyType === 'rsa';
  } catch {
    return false;
  }
}
