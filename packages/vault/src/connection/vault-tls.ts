import type { VaultSettings } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import { clientTls } from '@steppe/runtime/tls/internal';
import { readdir, readFile, stat } from 'node:fs/promises';
import type { ClientRequest, RequestOptions } from 'node:http';
import { request } from 'node:https';
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { checkServerIdentity } from 'node:tls';

type TlsSettings = Pick<
  VaultSettings,
  'caFile' | 'caPath' | 'certFile' | 'keyFile' | 'tlsServerName' | 'tlsSkipVerify'
>;

export type StartRequest = (url: URL, options: RequestOptions) => ClientRequest;

/** Prepares one request over TLS. The files are read each time, because certificates are rotated. */
export async function withTls(settings: TlsSettings): Promise<StartRequest> {
  const { caFile, caPath, certFile, keyFile, tlsServerName: name, tlsSkipVerify } = settings;
  const [ca, cert, key] = await Promise.all([
    caFile === '' ? read('ca_path', caPath, filesBelow) : read('ca_file', caFile, readPem),
    read('cert_file', certFile, readPem),
    read('key_file', keyFile, readPem),
  ]);
  const tls: ConnectionOptions = {
    ...clientTls({ ca, cert, key, verify: !tlsSkipVerify }),
    ...(name !== '' && {
      // SNI does not allow addresses.
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
    }),
  };
  return (url, options) => request(url, { ...tls, ...options });
}

async function read<T>(key: string, path: string, load: (path: string) => Promise<T>): Promise<T | undefined> {
  try {
    return path === '' ? undefined : await load(path);
  } catch (error) {
    throw new Error(`cannot read vault.${key}: ${errorMessage(error)}`, { cause: error });
  }
}

const readPem = (file: string): Promise<Buffer> => readFile(file);

async function filesBelow(directory: string): Promise<readonly Buffer[]> {
  const files: Buffer[] = [];
  for (const name of await readdir(directory, { recursive: true })) {
    const path = join(directory, name);
    // Directories of CAs often have dangling symlinks.
    const stats = await stat(path).catch(() => undefined);
    if (stats?.isFile() === true) files.push(await readFile(path));
  }
  return files;
}
