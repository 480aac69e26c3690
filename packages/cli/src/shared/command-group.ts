import type { Command } from './command.js';
import type { ObjectKind } from './object-kind.js';

/** The commands of one directory. Every invocation loads all groups, so a group imports its commands on demand. */
export interface CommandGroup {
  /** Synopses of its parent commands, such as `acl` and `acl token`. */
  readonly synopses?: Readonly<Record<string, string>>;
  readonly commands: readonly CommandEntry[];
  /** Kinds of objects whose names the shell can complete. */
  readonly kinds?: readonly ObjectKind[];
}

export interface CommandEntry {
  /** Default `steppe`. */
  readonly program?: string;
  /** Words after the program. */
  readonly name: string;
  /** Top-level shorthand, such as `run` for `job run`. */
  readonly alias?: string;
  /** Deprecated name that scripts still use; hidden from help and completion. */
  readonly legacyAlias?: string;
  /** One line for the list of commands. */
  readonly synopsis: string;
  readonly load: () => Promise<Command>;
}
