// Draws the files of volumes, and lists them for a comparison. Paths are in Latin-1, so that they can hold any bytes.
import fc from 'fast-check';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';

const NAMES = [
  'a',
  'b c',
  '-rf',
  '\u00FF\u00FE',
  'new\nline',
  '..x',
  'x-wal',
  'back\\slash',
  'n'.repeat(255),
  'p'.repeat(99),
];
const SIZES = [0, 1, 511, 512, 5_000, 600_000];
const TARGETS = ['a', '/etc/passwd', '../../..', 't'.repeat(300)];
/** The listing leaves out what the node keeps in a volume, and the database, which has a check of its own. */
const UNLISTED = /^(?:\.steppe-restore|busy\.db.*)$/;

const ENTRY = fc.record({
  path: fc.array(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 4 }),
  kind: fc.constantFrom('file', 'file', 'zeros', 'directory', 'symlink', 'hard link'),
  size: fc.constantFrom(...SIZES),
  target: fc.constantFrom(...TARGETS),
  mode: fc.constantFrom(0o755, 0o600, 0o444, 0),
  owner: fc.constantFrom(0, 1_000, 65_534, 3_000_000),
  seed: fc.nat(),
});

export const TREE = fc.array(ENTRY, { maxLength: 8 });
export type Tree = typeof TREE extends fc.Arbitrary<infer T> ? T : never;
export type Listing = Readonly<Record<string, string>>;

const bytesOf = (path: string): Buffer => Buffer.from(path, 'latin1');

/** Adds entries to a directory. Each replaces whatever is in its way. */
export function writeTree(root: string, tree: Tree): void {
  let lastFile: Buffer | undefined;
  for (const { path: names, kind, size, target, mode, owner, seed } of tree) {
    let path = root;
    for (const [at, name] of names.entries()) {
      path = `${path}/${name}`;
      const isParent = at < names.length - 1;
      if (isParent && fs.lstatSync(bytesOf(path), { throwIfNoEntry: false })?.isDirectory() === true) continue;
      remove(path);
      if (isParent) fs.mkdirSync(bytesOf(path));
    }
    const entry = bytesOf(path);
    const linked = lastFile && kind === 'hard link' && isFileAt(root, lastFile) ? lastFile : undefined;
    if (kind === 'directory') fs.mkdirSync(entry, mode);
    else if (kind === 'symlink') fs.symlinkSync(target, entry);
    else if (linked !== undefined) fs.linkSync(linked, entry);
    else {
      const content = createHash('shake128', { outputLength: size }).update(`${seed}`).digest();
      fs.writeFileSync((lastFile = entry), kind === 'zeros' ? content.fill(0) : content, { mode });
    }
    fs.lchownSync(entry, owner, owner);
  }
}

const isFileAt = (root: string, path: Buffer): boolean =>
  [...walk(root)].some(([, each, stats]) => stats.isFile() && each.equals(path));

function remove(path: string): void {
  const stats = fs.lstatSync(bytesOf(path), { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return stats && fs.unlinkSync(bytesOf(path));
  for (const name of fs.readdirSync(bytesOf(path), 'latin1')) remove(`${path}/${name}`);
  fs.rmdirSync(bytesOf(path));
}

function* walk(root: string, prefix = ''): Generator<readonly [string, Buffer, fs.Stats]> {
  for (const name of fs.readdirSync(bytesOf(`${root}/${prefix}`), 'latin1').sort()) {
    const path = bytesOf(`${root}/${prefix}${name}`);
    const stats = fs.lstatSync(path);
    if (UNLISTED.test(name)) continue;
    yield [`${prefix}${name}`, path, stats];
    if (stats.isDirectory()) yield* walk(root, `${prefix}${name}/`);
  }
}

export function listTree(root: string, { hasOwners }: { readonly hasOwners: boolean }): Listing {
  const entries = Array.from(walk(root), ([name, path, stats]) => {
    const target = stats.isSymbolicLink() ? fs.readlinkSync(path, 'latin1') : '';
    const content = stats.isFile()
      ? `${createHash('sha1').update(fs.readFileSync(path)).digest('hex')} ${stats.nlink}`
      : target;
    return [name, `${stats.mode.toString(8)} ${hasOwners ? `${stats.uid}:${stats.gid}` : ''} ${content}`];
  });
  return Object.fromEntries(entries) as Listing;
}
