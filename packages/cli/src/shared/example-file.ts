import { errorMessage, type FlagTable } from '@steppe/values';
import { writeFileSync } from 'node:fs';
import { defineCommand, UsageError, type Command } from './command.js';

const FLAGS = {
  out: { kind: 'string', oneOf: ['hcl', 'json'], usage: 'format of the file: hcl (the default) or json' },
  quiet: { kind: 'bool', usage: 'print nothing on success' },
} as const satisfies FlagTable;

interface Example {
  /** Kind of the described object, such as `variable`. */
  readonly what: string;
  /** File name without the extension of the format. */
  readonly name: string;
  /** Its content by format. */
  readonly texts: Readonly<Record<string, string>>;
}

/** A command that writes an example specification. */
export const exampleCommand = ({ what, name, texts }: Example): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '[<file>]',
    help: `Writes an example ${what} specification to a new file, by default ${name}.hcl.`,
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
    // The user may add secrets to the file.
    writeFileSync(file, text, { flag: 'wx', mode: 0o660 });
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    const problem = exists ? `File "${file}" already exists` : `Failed to write "${file}": ${errorMessage(error)}`;
    throw new Error(problem, { cause: error });
  }
}
