import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import type { FileTree } from './file-tree.js';
import { packTree } from './pack-tree.js';

/** Content with a known digest. It is read again to be sent, so that it needs no temporary file. */
export interface Upload {
  /** The file name, from which a node tells whether to unpack it. */
  readonly name: string;
  readonly digest: string;
  readonly size: number;
  readonly read: () => AsyncIterable<Uint8Array>;
}

/** The `source` of an artifact. */
export const uploadSource = ({ digest, name }: Upload): string => `upload::${digest}/${encodeURIComponent(name)}`;

export const hashFile = (name: string, path: string): Promise<Upload> =>
  hashContent(name, () => createReadStream(path));

export const hashTree = (name: string, tree: FileTree): Promise<Upload> =>
  hashContent(`${name}.tar.gz`, () => packTree(tree));

async function hashContent(name: string, read: Upload['read']): Promise<Upload> {
  const hash = createHash('sha256');
  let size = 0;
  for await (const chunk of read()) {
    hash.update(chunk);
    size += chunk.length;
  }
  return { name, digest: `sha256:${hash.digest('hex')}`, size, read };
}
