import type { BytePath } from '@steppe/runtime/internal';
import { readFileSync, readlinkSync } from 'node:fs';
import { bytePath, bytesOf, walk } from '../files/byte-path.js';

/** Everything below a directory: the content of a file, `-> TARGET` for a symlink, and `/` for a directory. */
export function treeListing(directory: string): Readonly<Record<BytePath, string>> {
  const root = bytePath(directory);
  const listing = new Map<BytePath, string>();
  walk(root, (path, entry) => {
    const name = path.slice(root.length + 1);
    if (entry.isSymbolicLink()) listing.set(name, `-> ${readlinkSync(bytesOf(path), 'latin1')}`);
    else listing.set(name, entry.isDirectory() ? '/' : readFileSync(bytesOf(path), 'latin1'));
  });
  return Object.fromEntries(listing);
}
