import type { Command } from '../shared/command.js';

/** A command and its loader. The code is loaded on demand, because most calls need only one command. */
export interface CommandEntry {
  /** Words after `steppe`. */
  readonly name: string;
  /** One line for the overview. */
  readonly synopsis: string;
  readonly load: () => Promise<Command>;
}
