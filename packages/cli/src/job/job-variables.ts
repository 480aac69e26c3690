import type { VariableDeclaration, VariableSources } from '@steppe/domain';
import { splitFlag } from '@steppe/domain/internal';
import { decodeText } from '@steppe/values';
import { isUrl, URL_NOT_READ } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';

const PREFIX = 'NOMAD_VAR_';

/** Values of variables from the environment, given as `NOMAD_VAR_NAME=VALUE`. */
export function environmentVariables(
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const given = Object.entries(environment).filter(([name]) => name.startsWith(PREFIX));
  return Object.fromEntries(given.map(([name, value]) => [name.slice(PREFIX.length), value ?? '']));
}

/** Reads the files of `-var-file`. @throws an `Error` naming the file */
export function readVariableFiles(paths: readonly string[]): NonNullable<VariableSources['files']> {
  return paths.map((path) => {
    try {
      return { name: path, text: decodeText(readFileSync(path), { keepsLineEnds: true }) };
    } catch (error) {
      throw new Error(`unable to parse var file: ${whyUnreadable(path, error)}`, { cause: error });
    }
  });
}

function whyUnreadable(path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' && isUrl(path)) return `${path}: ${URL_NOT_READ}`;
  if (code === 'ENOENT') {
    return `<nil>: Failed to read file; failed to read ${JSON.stringify(path)}: open ${path}: no such file or directory`;
  }
  return `${path}: ${message}`;
}

/** Variables of a submitted job as servers store them, for display. */
export interface SubmittedVariables {
  /** Values from the command line and the environment of variables that are strings, numbers or bools. */
  readonly VariableFlags: Readonly<Record<string, string>>;
  /** The contents of the variable files, followed by the values of variables of other types. */
  readonly Variables: string;
}

export function submittedVariables(
  { environment = {}, flags = [], files = [] }: VariableSources,
  declared: ReadonlyMap<string, VariableDeclaration>,
): SubmittedVariables {
  const given = { ...environment, ...Object.fromEntries(flags.map(splitFlag).filter((flag) => flag !== undefined)) };
  const isPlain = (name: string): boolean => {
    const type = declared.get(name)?.type;
    return type === undefined || type.kind === 'text' || type.kind === 'number' || type.kind === 'bool';
  };
  const plain = Object.entries(given).filter(([name]) => isPlain(name));
  const others = Object.entries(given).filter(([name]) => !isPlain(name));
  return {
    VariableFlags: Object.fromEntries(plain),
    Variables: [...files.map(({ text }) => `${text}\n`), ...others.map(([name, value]) => `${name} = ${value}\n`)].join(
      '',
    ),
  };
}
