// The certificates of the ingress are variables in its namespace, so they are encrypted and backed up, and move with it.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import * as v from 'valibot';
import { certificatePath, ISSUED_PREFIX, OWN_PREFIX, shortDigest } from '../certificate-paths.js';
import { INGRESS } from './settings.js';

const HOUR_MS = 3_600_000;
export const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export const STORED_CERTIFICATE = v.object({
  chain: v.string(),
  key: v.string(),
  /** Identifies the ACME server; empty for a certificate of the user's. */
  authority: v.optional(v.string(), ''),
  /** The one for which it was ordered, since 0.6.0. */
  namespace: v.optional(v.string()),
});
type StoredCertificate = v.InferOutput<typeof STORED_CERTIFICATE>;

export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}
type Facts = Validity & { readonly names: readonly string[] };
export type Certificate = StoredCertificate & Facts;

/** @param server - the URL of an ACME directory; empty for Let's Encrypt */
export const authorityOf = (server: string): string => shortDigest(server || LETS_ENCRYPT);

export const pathOf = ({ authority, names }: Pick<Certificate, 'authority' | 'names'>): string =>
  certificatePath(authority === '' ? OWN_PREFIX : ISSUED_PREFIX, names);

export const accountPath = (authority: string): string => `certificates/accounts/${authority}`;

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  fromMs: Date.parse(validFrom),
  untilMs: Date.parse(validTo),
});

/** `undefined` if the items are not those of a certificate. */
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

/** An account that is there stays. */
export async function storeAccount(client: ApiClient, path: string, key: string): Promise<void> {
  if ((await unlessMissing(client.get('/v1/var/{path}', { path })))?.Items?.['key'] === undefined)
    await client.put('/v1/var/{path}', { path }, { Items: { key } });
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
    Account: v.nullish(
      v.object({
        Registration: v.nullish(v.object({ uri: v.optional(v.string()) })),
        PrivateKey: v.nullish(v.string()),
      }),
    ),
    Certificates: v.nullish(v.array(v.object({ certificate: v.string(), key: v.string() })), []),
  }),
});

const authorityOfAccount = (uri: string | undefined, server: string): string =>
  uri?.startsWith(new URL('/', server || LETS_ENCRYPT).href) === true ? authorityOf(server) : 'other';

/**
 * The certificates in the file in which Traefik stores them; `undefined` if it is corrupt.
 * @param authority - default: that of the server, if the account in the file is there
 */
export function parseAcmeStorage(text: string, server: string, authority?: string): readonly Certificate[] | undefined {
  if (text === '') return [];
  const { Account, Certificates } = tryDecodeJson(ACME_STORAGE, text)?.acme ?? {};
  const decode = (base64: string): string => Buffer.from(base64, 'base64').toString();
  return Certificates?.flatMap(
    ({ certificate, key }) =>
      parseCertificate({
        chain: decode(certificate),
        key: decode(key),
        authority: authority ?? authorityOfAccount(Account?.Registration?.uri, server),
      }) ?? [],
  );
}

/** The key of the account in that file, if it is one of this server. */
export function parseAcmeAccount(text: string, server: string, authority?: string): string | undefined {
  const { Registration, PrivateKey } = tryDecodeJson(ACME_STORAGE, text)?.acme.Account ?? {};
  if ((authority ?? authorityOfAccount(Registration?.uri, server)) !== authorityOf(server)) return undefined;
  try {
    const key = createPrivateKey({ key: Buffer.from(PrivateKey ?? '', 'base64'), format: 'der', type: 'pkcs1' });
    return String(key.export({ type: 'pkcs8', format: 'pem' }));
  } catch {
    return undefined;
  }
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

const namesFor = (host: string): readonly string[] => [host, host.replace(/^[^.]+/, '*')];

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
      const [best] = namesFor(host)
        .flatMap((name) => byName.get(name) ?? [])
        .toSorted(compare);
      return best === undefined ? [] : [[host, best] as const];
    }),
  );
}

interface Due {
  /** From when the host should get a certificate from the authority. */
  readonly dueMs: number;
  /** The end of its last certificate, or 0. */
  readonly untilMs: number;
  /** Whether one is from this authority. */
  readonly isRenewal: boolean;
}

/** All certificates count, because the one that is presented can be due while its successor is there already. */
export function dueTimes(all: readonly Certificate[], authority: string): (host: string) => Due {
  const merge = (a: Due, b: Due | undefined): Due => ({
    dueMs: Math.max(a.dueMs, b?.dueMs ?? 0),
    untilMs: Math.max(a.untilMs, b?.untilMs ?? 0),
    isRenewal: a.isRenewal || b?.isRenewal === true,
  });
  const byName = new Map<string, Due>();
  for (const { names, fromMs, untilMs, authority: issuer } of all) {
    const isRenewal = issuer === authority;
    const marginMs = isRenewal ? (untilMs - fromMs) / 3 : Math.min(HOUR_MS, (untilMs - fromMs) / 20);
    const due = { dueMs: isRenewal || issuer === '' ? untilMs - marginMs : 0, untilMs, isRenewal };
    for (const name of names) byName.set(name, merge(due, byName.get(name)));
  }
  return (host) =>
    namesFor(host).reduce<Due>((due, name) => merge(due, byName.get(name)), { dueMs: 0, untilMs: 0, isRenewal: false });
}
