/** A path with one character for each of its bytes, because names in archives and repositories need not be UTF-8. */
export type BytePath = string;

/** The form of a path for messages. */
export const displayPath = (path: BytePath): string => Buffer.from(path, 'latin1').toString();

/** Bytes of a file, and where they belong. The gaps between pieces are holes. */
export interface Piece {
  readonly offset: number;
  readonly data: Buffer;
}

export interface EntryAttributes {
  readonly name: BytePath;
  readonly mode: number;
  /** Seconds since 1970. */
  readonly mtime: number;
}

export interface FileEntry extends EntryAttributes {
  readonly type: 'file';
  /** Including holes. */
  readonly size: number;
  /** Must be read to its end before the next entry. */
  readonly content: AsyncIterable<Piece>;
}

export interface LinkEntry extends EntryAttributes {
  readonly type: 'symlink' | 'hard link';
  readonly target: BytePath;
}

/** An entry of a tar or zip archive. Its names are unchecked. */
export type ArchiveEntry = FileEntry | LinkEntry | (EntryAttributes & { readonly type: 'directory' });

export interface TarAttributes extends EntryAttributes {
  readonly uid: number;
  readonly gid: number;
}

/** `special` is a device or a pipe. `unchanged` is a file whose content the receiver already has. */
export type TarEntry = TarAttributes &
  (ArchiveEntry | { readonly type: 'special' } | { readonly type: 'unchanged'; readonly size: number });
