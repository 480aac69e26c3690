// Adds and removes the certificates that users provide themselves.
import type { ApiClient } from '@steppe/api';
import { certificatesIn } from '@steppe/certificates/internal';
import { goQuote } from '@steppe/values';
import { createPrivateKey, type KeyObject } from 'node:crypto';
import { OWN_PREFIX } from '#ingress';
import { listCertificates, parseCertificate, storeCertificate, type Certificate } from '#ingress-job';
import { appError } from '../errors.js';
import { readIngress } from './ingress-status.js';

export interface PemFile {
  readonly name: string;
  readonly text: string;
}

/**
 * Validates and stores a certificate.
 * @param files - a certificate, its chain and its key, in any order
 * @throws APP_REFUSED if Traefik or browsers would not accept it, or if the ingress has no controller
 */
export async function addCertificate(client: ApiClient, files: readonly PemFile[]): Promise<Certificate> {
  const lines = files.flatMap(({ text }) => text.split(/[\r\n]+/)).map((line) => line.trim());
  const certificate = requireCertificate(lines.filter(Boolean).join('\n'), files.map(({ name }) => name).join(' and '));
  if (!(await readIngress(client)).HasController)
    throw appError('APP_REFUSED', 'There is no ingress with a controller. Run `steppe ingress enable` first.');
  await storeCertificate(client, certificate);
  return certificate;
}

/**
 * Removes the certificate that has only this name, or else all that have it among others. It yields the names of each
 * certificate once that is gone.
 */
export async function* removeCertificates(client: ApiClient, name: string): AsyncGenerator<readonly string[]> {
  const found = (await listCertificates(client, OWN_PREFIX)).filter(({ names }) => names.includes(name.toLowerCase()));
  if (found.length === 0)
    throw appError(
      'APP_REFUSED',
      `No certificate of your own has the name ${goQuote(name)}; see \`steppe ingress certificate list\`.`,
    );
  const exact = found.filter(({ names }) => names.length === 1);
  for (const { path, names } of exact.length > 0 ? exact : found) {
    await client.delete('/v1/var/{path}', { path });
    yield names;
  }
}

/** Validates the PEM text of the files, and puts the certificate that belongs to the key first in the chain. */
function requireCertificate(pem: string, files: string): Certificate {
  const all = certificatesIn(pem);
  if (all.length === 0) throw appError('APP_REFUSED', `There is no certificate in PEM format in ${files}.`);
  const key = requireKey(pem, files);
  const leaf = all.find((each) => each.checkPrivateKey(key));
  if (leaf === undefined) throw appError('APP_REFUSED', `The key belongs to none of the certificates in ${files}.`);
  const { namedCurve = '', modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (!(key.asymmetricKeyType === 'rsa' && modulusLength >= 2_048) && !['prime256v1', 'secp384r1'].includes(namedCurve))
    throw appError(
      'APP_REFUSED',
      'The key must be RSA with at least 2,048 bits, or ECDSA with P-256 or P-384. Traefik or browsers refuse others.',
    );
  if (leaf.serialNumber.startsWith('-'))
    throw appError('APP_REFUSED', 'The certificate has a negative serial number, which Traefik refuses.');
  const certificate = parseCertificate({
    chain: [...new Set([leaf, ...all].map(String))].join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }),
  });
  if (certificate === undefined || certificate.names.length === 0)
    throw appError(
      'APP_REFUSED',
      'The certificate has no DNS name among its subject alternative names, so browsers refuse it.',
    );
  const { fromMs, untilMs } = certificate;
  if (untilMs <= Date.now() || fromMs > Date.now())
    throw appError(
      'APP_REFUSED',
      `The certificate is not valid now, but from ${new Date(fromMs).toISOString()} to ${new Date(untilMs).toISOString()}.`,
    );
  return certificate;
}

function requireKey(pem: string, files: string): KeyObject {
  if (/BEGIN ENCRYPTED|4,ENCRYPTED/.test(pem))
    throw appError('APP_REFUSED', 'The key has a password. Remove it with `openssl pkey -in KEY -out NEW_KEY`.');
  try {
    return createPrivateKey(pem);
  } catch (cause) {
    throw appError('APP_REFUSED', `There is no private key in PEM format in ${files}.`, { cause });
  }
}
