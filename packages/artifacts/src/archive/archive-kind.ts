/** How the files in an archive are stored: as `tar`, as `zip`, or just compressed. */
export interface ArchiveKind {
  readonly container: 'tar' | 'zip' | 'file';
  readonly compression?: Compression;
}

export type Compression = 'gz' | 'bz2' | 'xz' | 'zst';

const KINDS: ReadonlyMap<string, ArchiveKind> = new Map([
  ['tar', { container: 'tar' }],
  ['tar.gz', { container: 'tar', compression: 'gz' }],
  ['tgz', { container: 'tar', compression: 'gz' }],
  ['tar.bz2', { container: 'tar', compression: 'bz2' }],
  ['tbz2', { container: 'tar', compression: 'bz2' }],
  ['tar.xz', { container: 'tar', compression: 'xz' }],
  ['txz', { container: 'tar', compression: 'xz' }],
  ['tar.zst', { container: 'tar', compression: 'zst' }],
  ['tzst', { container: 'tar', compression: 'zst' }],
  ['zip', { container: 'zip' }],
  ['gz', { container: 'file', compression: 'gz' }],
  ['bz2', { container: 'file', compression: 'bz2' }],
  ['xz', { container: 'file', compression: 'xz' }],
  ['zst', { container: 'file', compression: 'zst' }],
]);

/**
 * Recognises an archive by the longest matching extension.
 * @param option - the `archive` option: a kind, or a false value to skip unpacking
 * @returns `undefined` for other files
 * @throws an `Error` for an unknown kind
 */
export function archiveKind(fileName: string, option: string | undefined): ArchiveKind | undefined {
  if (option !== undefined && !/^(?:true|t|1|)$/i.test(option)) {
    if (isFalse(option)) return undefined;
    const named = KINDS.get(option);
    if (named !== undefined) return named;
    throw new Error(
      `unsupported archive ${JSON.stringify(option)}; use false or one of ${[...KINDS.keys()].join(', ')}`,
    );
  }
  const ending = endingOf(fileName);
  return ending === undefined ? undefined : KINDS.get(ending);
}

export const isFalse = (option: string): boolean => /^(?:false|f|0)$/i.test(option);

/** The name of a compressed file after it has been unpacked. */
export function unpackedName(fileName: string): string {
  const ending = endingOf(fileName);
  return ending === undefined ? fileName : fileName.slice(0, -ending.length - 1);
}

const endingOf = (fileName: string): string | undefined =>
  [...KINDS.keys()]
    .filter((ending) => fileName.length > ending.length + 1 && fileName.endsWith(`.${ending}`))
    .toSorted((a, b) => b.length - a.length)[0];
