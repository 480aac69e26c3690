import { decodeAsciiText } from '#decode-text';
import { clientTls } from '#http-request';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { join } from 'node:path';
import type { ConnectionOptions } from './connection-options.js';

type TlsFiles = Pick<
  ConnectionOptions,
  'caCert' | 'caPath' | 'clientCert' | 'clientKey' | 'tlsServerName' | 'tlsSkipVerify'
>;

/** Reads the certificates of a connection. @throws an `Error` naming the option whose file cannot be used */
export function tlsOptions(files: TlsFiles): RequestOptions {
  const { clientCert, clientKey, tlsServerName, tlsSkipVerify } = files;
  if ((clientCert === '') !== (clientKey === '')) throw new Error('both client cert and client key must be provided');
  return clientTls({
    ca: readAuthorities(files),
    cert: clientCert === '' ? undefined : readPem('-client-cert', clientCert, 'CERTIFICATE'),
    key: clientKey === '' ? undefined : readPem('-client-key', clientKey, 'PRIVATE KEY'),
    verify: !tlsSkipVerify,
    serverName: tlsServerName,
  });
}

/** As in Nomad, a file takes precedence over a directory. */
function readAuthorities({ caCert, caPath }: TlsFiles): string | readonly string[] | undefined {
  if (caCert !== '') return readPem('-ca-cert', caCert, 'CERTIFICATE');
  return caPath === '' ? undefined : readDirectory('-ca-path', caPath);
}

/** Reads a file that must contain a certificate or a key. Node would ignore an invalid file, or fail without naming it. */
function readPem(option: string, path: string, label: 'CERTIFICATE' | 'PRIVATE KEY'): string {
  let text: string;
  try {
    text = decodeAsciiText(readFileSync(path));
  } catch (error) {
    const problem = isUndecodable(error) ? ` as PEM: ${(error as Error).message}` : '';
    throw new Error(`${option}: cannot read ${path}${problem}`, { cause: error });
  }
  if (hasPem(text, label)) return text;
  throw new Error(`${option}: ${path} contains no ${label.toLowerCase()} in PEM format`);
}

/** Includes subdirectories. Follows links, of which directories of CAs and mounted secrets mostly consist. */
function readDirectory(option: string, path: string): readonly string[] {
  let texts: readonly string[];
  try {
    texts = readdirSync(path, { recursive: true, encoding: 'utf8' })
      .map((name) => join(path, name))
      .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === true)
      .flatMap(readIfText);
  } catch (error) {
    throw new Error(`${option}: cannot read ${path}`, { cause: error });
  }
  if (texts.some((text) => hasPem(text, 'CERTIFICATE'))) return texts;
  throw new Error(`${option}: ${path} contains no certificate in PEM format, saved as UTF-8`);
}

/** Skips a file that is not text, because a directory of CAs may also hold binary files, such as Java's key store. */
function readIfText(file: string): readonly string[] {
  try {
    return [decodeAsciiText(readFileSync(file))];
  } catch (error) {
    if (isUndecodable(error)) return [];
    throw error;
  }
}

const isUndecodable = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENCODING_INVALID';

const hasPem = (text: string, label: string): boolean =>
  new RegExp(`-----BEGIN ([A-Z0-9 ]+ )?${label}-----`).test(text);
