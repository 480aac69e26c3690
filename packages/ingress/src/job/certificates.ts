// The certificates of the ingress are variables in its namespace, so they are encrypted and backed up, and they are
// available on any node to which it moves.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { X509Certificate } from 'node:crypto';
import * as v from 'valibot';
import { certificatePath, ISSUED_PREFIX, OWN_PREFIX, shortDigest } from '../certificate-paths.js';
import { INGRESS } from './settings.js';

export const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export const STORED_CERTIFICATE = v.object({
  chain: v.string(),
  key: v.string(),
  /** Identifies the ACME server that issued it. It is empty for a certificate that a user has added. */
  authority: v.optional(v.string(), ''),
  /** The namespace for which it was ordered. Releases before 0.6.0 did not record it. */
  namespace: v.optional(v.string()),
});
type StoredCertificate = v.InferOutput<typeof STORED_CERTIFICATE>;

export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}
type Facts = Validity & { readonly names: readonly string[] };
export type Certificate = StoredCertificate & Facts;

/**
 * A short ID of an ACME server, for paths and file names.
 * @param server - the URL of its directory; empty for Let's Encrypt
 */
export const authorityOf = (server: string): string => shortDigest(server || LETS_ENCRYPT);

export const pathOf = ({ authority, names }: Pick<Certificate, 'authority' | 'names'>): string =>
  certificatePath(authority === '' ? OWN_PREFIX : ISSUED_PREFIX, names);

export const accountPath = (authority: string): string => `certificates/accounts/${authority}`;

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  fromMs: Date.parse(validFrom),
  untilMs: Date.parse(validTo),
});

/** Reads the items of a variable; `undefined` if they are not those of a certificate. */
export function parseCertificate(items: unknown): Certificate | undefined {
  try {
    const stored = v.parse(STORED_CERTIFICATE, items);
    const leaf = new X509Certificate(stored.chain);
    const names = (leaf.subjectAltName ?? '').split(', ').flatMap((each) => /^DNS:([\w.*-]+)$/.exec(each)?.[1] ?? []);
    return { ...stored, ...validityOf(leaf), names: names.map((name) => name.toLowerCase()).toSorted() };
  } catch {
    return undefined;
  }
}

export async function storeCertificate(client: ApiClient, certificate: Certificate): Promise<void> {
  const { chain, key, authority, namespace } = certificate;
  const Items = { chain, key, authority, ...(namespace !== undefined && { namespace }) };
  await client.put('/v1/var/{path}', { path: pathOf(certificate) }, { Items });
}

/** Stores the key of an ACME account, unless one is stored already. */
export async function storeAccount(client: ApiClient, path: string, key: string): Promise<void> {
  if ((await unlessMissing(client.get('/v1/var/{path}', { path })))?.Items?.['key'] === undefined)
    await client.put('/v1/var/{path}', { path }, { Items: { key } });
}

/** The stored certificates that the token may read, sorted by their names. */
export async function listCertificates(
  client: ApiClient,
  prefix = 'certificates/',
): Promise<readonly (Certificate & { readonly path: string })[]> {
  const variables = (await client.get('/v1/vars', { prefix, namespace: INGRESS })) ?? [];
  const all = await mapLimit(variables, 8, async ({ Path: path }) => {
    const certificate = parseCertificate(
      (await unlessMissing(client.get('/v1/var/{path}', { path, namespace: INGRESS })))?.Items,
    );
    return certificate === undefined ? [] : [{ ...certificate, path }];
  });
  return all.flat().toSorted((a, b) => (a.names.join() < b.names.join() ? -1 : 1));
}
