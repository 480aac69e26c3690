import type { FlagTable } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import { writeFileSync } from 'node:fs';
import type { Command } from './command.js';
import { defineCommand, UsageError } from './command.js';

const FLAGS = {
  out: { kind: 'string', oneOf: ['hcl', 'json'], usage: 'format of the file: hcl (the default) or json' },
  quiet: { kind: 'bool', usage: 'print nothing if it succeeds' },
} as const satisfies FlagTable;

interface Example {
  /** Kind of the described object, such as `variable`. */
  readonly what: string;
  /** Name of the file without its last ending. */
  readonly name: string;
  /** Its content by format. */
  readonly texts: Readonly<Record<string, string>>;
}

/** A command that writes an example of an object, which users can then change and apply. */
export const exampleCommand = ({ what, name, texts }: Example): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '[<file>]',
    help: `Writes an example of a ${what} to a new file, by default ${name}.hcl.`,
    run: ({ flags: { out = 'hcl', quiet }, args, io }) => {
      const text = texts[out];
      if (text === undefined) throw new UsageError('Invalid value for "-out"; valid values are [hcl, json]');
      const [file = `${name}.${out}`] = args;
      writeExample(file, text);
      if (quiet !== true) io.writeOut(`Example ${what} specification written to ${file}\n`);
      return Promise.resolve(0);
    },
  });

/** @throws an `Error` naming the file if it exists or cannot be written */
export function writeExample(file: string, text: string): void {
  try {
    // The user’s own content may be secret.
    writeFileSync(file, text, { flag: 'wx', mode: 0o660 });
  } catch (error) {
    const isThere = (error as NodeJS.ErrnoException).code === 'EEXIST';
    const problem = isThere ? `File "${file}" already exists` : `Failed to write "${file}": ${errorMessage(error)}`;
    throw new Error(problem, { cause: error });
  }
}
