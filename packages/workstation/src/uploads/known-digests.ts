import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { findForeignOwner, replaceFileSync, userDirectory, type Environment } from '@steppe/runtime/internal';
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import type { FileTree } from './file-tree.js';
import { packTree } from './pack-tree.js';
import { hashTree, type Upload } from './upload.js';

const KNOWN = v.array(
  v.object({ stamp: v.string(), digest: v.pipe(v.string(), v.regex(/^sha256:[\da-f]{64}$/)), size: v.number() }),
);
const MAX_KNOWN = 50;

/** Like `hashTree`, but it packs nothing if no file has changed since an earlier command packed the same ones. */
export async function hashUnchangedTree(
  name: string,
  tree: FileTree,
  environment: Environment,
  packer = '',
): Promise<Upload> {
  const file = fileOf(environment);
  if (file === undefined) return hashTree(name, tree);
  const stamp = stampOf(tree, packer);
  const known = readKnown(file);
  const found = known.find((each) => each.stamp === stamp);
  if (found !== undefined)
    return { name: `${name}.tar.gz`, digest: found.digest, size: found.size, read: () => packTree(tree) };
  const upload = await hashTree(name, tree);
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    const text = JSON.stringify([{ stamp, digest: upload.digest, size: upload.size }, ...known].slice(0, MAX_KNOWN));
    replaceFileSync(file, text, { mode: 0o600, temporary: `${file}.${process.pid}` });
  } catch {
    // The next command packs the files again.
  }
  return upload;
}

/** Call it after an upload has failed, because a wrong digest would make every later one fail too. */
export function forgetDigests(environment: Environment): Promise<void> {
  const file = fileOf(environment);
  return file === undefined ? Promise.resolve() : unlink(file).catch(() => undefined);
}

function fileOf(environment: Environment): string | undefined {
  const directory = userDirectory('XDG_CACHE_HOME', environment);
  // Root's files would lock the user out, and the user's digests must not choose what root deploys.
  if (directory === undefined || findForeignOwner(directory) !== undefined) return undefined;
  return join(directory, 'digests.json');
}

function readKnown(file: string): v.InferOutput<typeof KNOWN> {
  try {
    return tryDecodeJson(KNOWN, readFileSync(file, 'utf8')) ?? [];
  } catch {
    return [];
  }
}

/** No program can set the time of a file's last change of status, as package managers do with that of its content. */
function stampOf({ root, entries }: FileTree, packer: string): string {
  const states = entries.map((entry) => {
    const { ino, ctimeMs } = entry.type === 'file' ? lstatSync(entry.path) : { ino: 0, ctimeMs: 0 };
    return [entry, ino, ctimeMs];
  });
  // Another Node.js or Steppe may pack the same files differently.
  return createHash('sha256')
    .update(JSON.stringify([process.version, process.execPath, packer, root, states]))
    .digest('hex');
}
