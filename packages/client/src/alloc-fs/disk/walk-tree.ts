import { ifPresent, type Directory, type Entry } from '../directory.js';
import { MAX_DEPTH } from './archive-format.js';

export type WalkStep =
  /** The handles are valid until the next step. */
  | { readonly kind: 'enter' | 'leaf'; readonly name: Buffer; readonly entry: Entry; readonly parent: Directory }
  | { readonly kind: 'leave' }
  /** A directory that is too deep, or a mount point. */
  | { readonly kind: 'skip'; readonly name: Buffer };

interface Level {
  readonly directory: Directory;
  readonly names: Generator<Buffer>;
}

/**
 * Visits everything below a directory, depth first, without following links or opening files.
 * @param isIgnored - chooses names in `top` that are left out
 */
export function* walkTree(top: Directory, isIgnored?: (name: Buffer) => boolean): Generator<WalkStep> {
  const levels: Level[] = [{ directory: top, names: top.names() }];
  try {
    for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
      const { directory: parent, names } = level;
      const next = names.next();
      if (next.done === true) {
        levels.pop();
        if (parent === top) return;
        parent.close();
        yield { kind: 'leave' };
        continue;
      }
      const name = next.value;
      if (parent === top && isIgnored?.(name) === true) continue;
      const entry = ifPresent(() => parent.entry(name));
      if (entry === undefined) continue;
      try {
        if (!entry.stats.isDirectory()) yield { kind: 'leaf', name, entry, parent };
        else if (levels.length >= MAX_DEPTH || entry.stats.dev !== top.stats.dev) yield { kind: 'skip', name };
        else {
          const directory = ifPresent(() => parent.directory(name));
          if (directory === undefined) continue;
          levels.push({ directory, names: directory.names() });
          yield { kind: 'enter', name, entry, parent };
        }
      } finally {
        entry.close();
      }
    }
  } finally {
    for (const { directory, names } of levels) {
      names.return(undefined);
      if (directory !== top) directory.close();
    }
  }
}
