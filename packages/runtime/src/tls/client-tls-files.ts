import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { clientTls, type ClientTlsOptions } from './client-tls.js';

/** Empty texts count as not set. Of the three sources of CAs, only the first that is set is used, as in Go's clients. */
interface TlsFiles {
  readonly caFile: string;
  readonly caPem?: string;
  readonly caPath?: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly tlsServerName?: string;
  readonly verify: boolean;
}

/**
 * Reads the TLS options of one request. The files are read each time, because certificates are rotated.
 * @param block - the name of the configuration block, for messages
 */
export async function readClientTls(block: string, files: TlsFiles): Promise<ClientTlsOptions> {
  const { caFile, caPem = '', caPath = '', certFile, keyFile, tlsServerName: serverName, verify } = files;
  const ca =
    (await read(`${block}.ca_file`, caFile, readPem)) ??
    (caPem || (await read(`the directory of CAs for ${block}`, caPath, readFilesBelow)));
  const cert = await read(`${block}.cert_file`, certFile, readPem);
  const key = await read(`${block}.key_file`, keyFile, readPem);
  return clientTls({ ca, cert, key, verify, serverName });
}

async function read<T>(subject: string, path: string, load: (path: string) => Promise<T>): Promise<T | undefined> {
  try {
    return path === '' ? undefined : await load(path);
  } catch (error) {
    throw new Error(`cannot read ${subject}: ${(error as Error).message}`, { cause: error });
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
