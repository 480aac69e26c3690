import type { ConnectionOptions } from '@steppe/api/node';
import { decodeAsciiText } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import { UsageError } from '../../shared/command.js';

const JWKS_PATH = '/.well-known/jwks.json';
/** The default of every command, and how Nomad spells it for Vault. */
const [DEFAULT_ADDRESS, LOCAL_AGENT] = ['http://127.0.0.1:4646', 'http://localhost:4646'];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Where Vault gets the public keys that verify workload identities. */
export interface KeySource {
  readonly url: string;
  /** Empty for the CAs of Vault's system. */
  readonly caPem: string;
}

/** Settings without a flag come from the connection to the cluster. */
export async function resolveKeySource(
  given: { readonly url: string | undefined; readonly caFile: string | undefined },
  { address, caCert }: Pick<ConnectionOptions, 'address' | 'caCert'>,
): Promise<KeySource> {
  const agent = (address === DEFAULT_ADDRESS ? undefined : httpUrl(address)) ?? new URL(LOCAL_AGENT);
  const url = httpUrl(given.url ?? `${agent.origin}${JWKS_PATH}`);
  if (url === undefined) throw new UsageError('-jwks-url must be a URL with http or https');
  // On another port, a proxy with a certificate of its own is more likely than an agent.
  const isAgent = url.protocol === 'https:' && url.port === agent.port;
  const caFile = given.caFile ?? (isAgent ? caCert : '');
  return { url: url.href, caPem: caFile === '' ? '' : await readCertificates(caFile) };
}

const httpUrl = (text: string): URL | undefined =>
  /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text) : undefined;

/** Leaves out everything else, such as a private key. */
async function readCertificates(file: string): Promise<string> {
  const text = await readFile(file)
    .then(decodeAsciiText)
    .catch((error: unknown) => {
      throw new Error(`Cannot read the CA of the JWKS URL from ${file}: ${fileProblem(file, error)}`);
    });
  const certificates = text.match(CERTIFICATE);
  if (certificates === null) throw new Error(`${file} contains no certificate in PEM format`);
  return `${certificates.join('\n')}\n`;
}
