import type { VaultSettings } from '@steppe/config';
import { clientTls, type HttpRequest } from '@steppe/runtime/http/internal';
import { errorMessage } from '@steppe/values';
import { readdir, readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { checkServerIdentity } from 'node:tls';

type TlsSettings = Pick<
  VaultSettings,
  'caFile' | 'caPath' | 'certFile' | 'keyFile' | 'tlsServerName' | 'tlsSkipVerify'
>;

/** The TLS options of one request. The files are read each time, because certificates are rotated. */
export async function readTls(settings: TlsSettings): Promise<HttpRequest['tls']> {
  const { caFile, caPath, certFile, keyFile, tlsServerName: name, tlsSkipVerify } = settings;
  const [ca, cert, key] = await Promise.all([
    caFile === '' ? read('ca_path', caPath, readFilesBelow) : read('ca_file', caFile, readPem),
    read('cert_file', certFile, readPem),
    read('key_file', keyFile, readPem),
  ]);
  return {
    ...clientTls({ ca, cert, key, verify: !tlsSkipVerify }),
    ...(name !== '' && {
      // SNI does not allow addresses.
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
    }),
  };
}

async function read<T>(key: string, path: string, load: (path: string) => Promise<T>): Promise<T | undefined> {
  try {
    return path === '' ? undefined : await load(path);
  } catch (error) {
    throw new Error(`cannot read vault.${key}: ${errorMessage(error)}`, { cause: error });
  }
}

const readPem = (file: string): Promise<Buffer> => readFile(file);

async function readFilesBelow(directory: string): Promise<readonly Buffer[]> {
  const files: Buffer[] = [];
  for (const name of await readdir(directory, { recursive: true })) {
    const path = join(directory, name);
    // Directories of CAs often have dangling symlinks.
    const stats = await stat(path).catch(() => undefined);
    if (stats?.isFile() === true) files.push(await readFile(path));
  }
  return files;
}
