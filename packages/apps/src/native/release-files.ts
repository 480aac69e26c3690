import { basename, dirname, join, relative, sep } from 'node:path';
import { ancestorsOf, decodeManifest, readEntry, type Package, type TreeEntry } from '#workstation';
import type { Release } from '../project/release.js';

/** Nitro keeps the versions of a package in `.nitro`. */
const PACKAGE_DIRECTORY = /[\\/]node_modules[\\/](?:\.n(?:itro|f3)[\\/])?(?:@[^\\/]+[\\/])?[^\\/@.][^\\/]*$/;

export const isPackageDirectory = (path: string): boolean => PACKAGE_DIRECTORY.test(path);

/** The files of a release as a node will see them. Changes to them leave the project alone. */
export class ReleaseFiles {
  readonly #release: Release;
  readonly #entries = new Map<string, { readonly part: string; readonly entry: TreeEntry }>();
  /** By their directories, including those that a build has copied into its output. */
  readonly packages = new Map<string, Package>();

  constructor(release: Release) {
    this.#release = release;
    const { local, installed } = release.installation;
    for (const each of [...local, ...installed]) this.packages.set(each.directory, each);
    for (const [part, { entries }] of release.parts) this.add(part, entries);
  }

  get release(): Release {
    const { root, parts } = this.#release;
    const lists = new Map<string, TreeEntry[]>([...parts.keys()].map((part) => [part, []]));
    for (const { part, entry } of this.#entries.values()) {
      if (!lists.has(part)) lists.set(part, []);
      lists.get(part)?.push(entry);
    }
    const listings = [...lists]
      .filter(([, entries]) => entries.length > 0)
      .map(([part, entries]) => [part, { root, entries, omitted: parts.get(part)?.omitted ?? [] }] as const);
    return { ...this.#release, parts: new Map(listings) };
  }

  get entries(): readonly TreeEntry[] {
    return Array.from(this.#entries.values(), ({ entry }) => entry);
  }

  at(path: string): TreeEntry | undefined {
    return this.#entries.get(path)?.entry;
  }

  /** The files of a package, without its dependencies. */
  filesOf(directory: string): readonly TreeEntry[] {
    return this.entries.filter(
      ({ path }) => path.startsWith(directory + sep) && !relative(directory, path).split(sep).includes('node_modules'),
    );
  }

  /** Replaces what is at their paths. */
  add(part: string, entries: readonly TreeEntry[]): void {
    for (const entry of entries) {
      this.#entries.set(entry.path, { part, entry });
      if (entry.type !== 'file' || basename(entry.path) !== 'package.json') continue;
      const directory = dirname(entry.path);
      const isNew = !this.packages.has(directory) && isPackageDirectory(directory);
      const manifest = isNew ? decodeManifest(readEntry(entry)) : undefined;
      if (manifest !== undefined) this.packages.set(directory, { directory, manifest });
    }
  }

  /** Removes a file or a directory, and the links to it. */
  remove(removed: string): void {
    const isInside = (path: string): boolean => (path + sep).startsWith(removed + sep);
    for (const entry of this.entries) {
      if (!isInside(entry.path) && !(entry.type === 'symlink' && isInside(entry.target))) continue;
      this.#entries.delete(entry.path);
      if (basename(entry.path) === 'package.json') this.packages.delete(dirname(entry.path));
    }
  }

  /** The package that a module in the directory gets, and the `node_modules` in which it finds it. */
  resolve(name: string, directory: string): (Package & { readonly parent: string }) | undefined {
    for (const parent of ancestorsOf(directory).map((each) => join(each, 'node_modules'))) {
      const link = this.at(join(parent, name));
      const found = this.packages.get(link?.type === 'symlink' ? link.target : join(parent, name));
      if (found !== undefined) return { ...found, parent };
    }
    return undefined;
  }
}
