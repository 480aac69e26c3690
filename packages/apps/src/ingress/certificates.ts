// The certificates of the ingress are variables in its namespace, so they are encrypted and backed up, and move with it.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { LRUCache } from '@steppe/values/internal';
import { createHash, X509Certificate } from 'node:crypto';
import * as v from 'valibot';
import { INGRESS } from './ingress-settings.js';

export const OWN_PREFIX = 'certificates/own/';
export const ISSUED_PREFIX = 'certificates/issued/';
const HOUR_MS = 3_600_000;
const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export const STORED_CERTIFICATE = v.object({
  chain: v.string(),
  key: v.string(),
  /** Identifies the ACME server; empty for a certificate of the user's. */
  authority: v.optional(v.string(), ''),
});
type StoredCertificate = v.InferOutput<typeof STORED_CERTIFICATE>;

export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}
type Facts = Validity & { readonly names: readonly string[] };
export type Certificate = StoredCertificate & Facts;

export const shortDigest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** @param server - the URL of an ACME directory; empty for Let's Encrypt */
export const authorityOf = (server: string): string => shortDigest(server || LETS_ENCRYPT);

export const pathOf = ({ authority, names }: Pick<Certificate, 'authority' | 'names'>): string =>
  `${authority === '' ? OWN_PREFIX : ISSUED_PREFIX}${shortDigest(names.join())}`;

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  fromMs: Date.parse(validFrom),
  untilMs: Date.parse(validTo),
});

const FACTS = new LRUCache<string, Facts>({
  max: 10_000,
  memoMethod: (chain) => {
    const leaf = new X509Certificate(chain);
    const names = (leaf.subjectAltName ?? '').split(', ').flatMap((each) => /^DNS:([\w.*-]+)$/.exec(each)?.[1] ?? []);
    return { ...validityOf(leaf), names: names.map((name) => name.toLowerCase()).toSorted() };
  },
});

/** `undefined` if the items are not those of a certificate. */
export function parseCertificate(items: unknown): Certificate | undefined {
  try {
    const stored = v.parse(STORED_CERTIFICATE, items);
    return { ...stored, ...FACTS.memo(stored.chain) };
  } catch {
    return undefined;
  }
}

export async function storeCertificate(client: ApiClient, certificate: Certificate): Promise<void> {
  const { chain, key, authority } = certificate;
  await client.put('/v1/var/{path}', { path: pathOf(certificate) }, { Items: { chain, key, authority } });
}

/** Those that the token may read, by their names. */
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

const ACME_STORAGE = v.object({
  acme: v.object({
    Account: v.nullish(v.object({ Registration: v.nullish(v.object({ uri: v.optional(v.string()) })) })),
    Certificates: v.nullish(v.array(v.object({ certificate: v.string(), key: v.string() })), []),
  }),
});

/**
 * The certificates in the file in which Traefik stores them; `undefined` if it is corrupt.
 * @param authority - default: that of the server, if the account in the file is there
 */
export function parseAcmeStorage(text: string, server: string, authority?: string): readonly Certificate[] | undefined {
  if (text === '') return [];
  const { Account, Certificates } = tryDecodeJson(ACME_STORAGE, text)?.acme ?? {};
  const isOfServer = Account?.Registration?.uri?.startsWith(new URL('/', server || LETS_ENCRYPT).href) === true;
  const decode = (base64: string): string => Buffer.from(base64, 'base64').toString();
  return Certificates?.flatMap(
    ({ certificate, key }) =>
      parseCertificate({
        chain: decode(certificate),
        key: decode(key),
        authority: authority ?? (isOfServer ? authorityOf(server) : 'other'),
      }) ?? [],
  );
}

export interface Preference {
  readonly authority: string;
  readonly nowMs: number;
}

/** Sorts the best first: a valid one, the user's own, one of the present authority, and the one that lasts longest. */
export function byPreference({ authority, nowMs }: Preference): (a: Certificate, b: Certificate) => number {
  const rank = (each: Certificate): number =>
    each.untilMs <= nowMs ? 3 : ['', authority, each.authority].indexOf(each.authority);
  return (a, b) => rank(a) - rank(b) || b.untilMs - a.untilMs;
}

/** The certificate to present for each host that has one. */
export function chooseCertificates(
  all: readonly Certificate[],
  hosts: readonly string[],
  preference: Preference,
): ReadonlyMap<string, Certificate> {
  const compare = byPreference(preference);
  // Traefik could present an expired one for another of its names.
  const usable = all.filter(({ untilMs, names }) => untilMs > preference.nowMs || names.length === 1);
  const worstFirst = usable.toSorted(compare).toReversed();
  const byName = new Map(worstFirst.flatMap((each) => each.names.map((name) => [name, each] as const)));
  return new Map(
    hosts.flatMap((host) => {
      const [best] = [host, host.replace(/^[^.]+/, '*')].flatMap((name) => byName.get(name) ?? []).toSorted(compare);
      return best === undefined ? [] : [[host, best] as const];
    }),
  );
}

/** Whether a host with this certificate should get another from the authority. */
export function isDue(certificate: Certificate | undefined, { authority, nowMs }: Preference): boolean {
  if (certificate === undefined) return true;
  const { fromMs, untilMs } = certificate;
  if (certificate.authority === '') return untilMs - nowMs < Math.min(HOUR_MS, (untilMs - fromMs) / 20);
  return certificate.authority !== authority || untilMs - nowMs < (untilMs - fromMs) / 3;
}
