import { readdirSync, readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { join } from 'node:path';
import type { ConnectionOptions } from './connection-options.js';

type TlsFiles = Pick<
  ConnectionOptions,
  'caCert' | 'caPath' | 'clientCert' | 'clientKey' | 'tlsServerName' | 'tlsSkipVerify'
>;

/** Reads the certificates of a connection. @throws an `Error` naming the option whose file cannot be used */
export function tlsOptions(files: TlsFiles): RequestOptions {
  const { caCert, caPath, clientCert, clientKey, tlsServerName, tlsSkipVerify } = files;
  if ((clientCert === '') !== (clientKey === '')) throw new Error('both client cert and client key must be provided');
  const authorities = [
    ...(caCert === '' ? [] : [readPem('-ca-cert', caCert, 'CERTIFICATE')]),
    ...(caPath === '' ? [] : readDirectory('-ca-path', caPath)),
  ];
  return {
    ...(authorities.length === 0 ? {} : { ca: authorities }),
    ...(clientCert === ''
      ? {}
      : {
          cert: readPem('-client-cert', clientCert, 'CERTIFICATE'),
          key: readPem('-client-key', clientKey, 'PRIVATE KEY'),
        }),
    ...(tlsServerName === '' ? {} : { servername: tlsServerName }),
    rejectUnauthorized: !tlsSkipVerify,
  };
}

/** PEM is ASCII, so dropping all other bytes also decodes a file that was saved as UTF-16. */
const asciiOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.filter((byte) => byte > 0 && byte < 0x80)).toString('latin1');

/** Reads a file that must contain a certificate or a key. Node would ignore an invalid file, or fail without naming it. */
function readPem(option: string, path: string, label: 'CERTIFICATE' | 'PRIVATE KEY'): string {
  let text: string;
  try {
    text = asciiOf(readFileSync(path));
  } catch (error) {
    throw new Error(`${option}: cannot read ${path}`, { cause: error });
  }
  if (new RegExp(`-----BEGIN ([A-Z0-9 ]+ )?${label}-----`).test(text)) return text;
  throw new Error(`${option}: ${path} contains no ${label.toLowerCase()} in PEM format`);
}

function readDirectory(option: string, path: string): readonly string[] {
  try {
    return readdirSync(path, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => asciiOf(readFileSync(join(path, entry.name))));
  } catch (error) {
    throw new Error(`${option}: cannot read ${path}`, { cause: error });
  }
}
