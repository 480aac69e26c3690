// Reads the file in which Traefik keeps its ACME account and certificates. An ingress of an earlier release has one.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { createPrivateKey } from 'node:crypto';
import * as v from 'valibot';
import { authorityOf, LETS_ENCRYPT, parseCertificate, type Certificate } from './certificates.js';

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

/** The file does not name its ACME server, but the URL of its account has that server's origin. */
const authorityOfAccount = (uri: string | undefined, server: string): string =>
  uri?.startsWith(new URL('/', server || LETS_ENCRYPT).href) === true ? authorityOf(server) : 'other';

/**
 * The certificates in the file; `undefined` if it is corrupt.
 * @param server - the URL of the ACME directory that the ingress uses now
 * @param authority - the authority of the file, if its name tells it. Otherwise the account in the file does.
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

/** The key of the file's account in PEM; `undefined` if it has none, or if that belongs to another ACME server. */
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
