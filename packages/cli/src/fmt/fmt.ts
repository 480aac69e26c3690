import { formatDiagnostic, formatHcl } from '@steppe/hcl';
import { decodeText, type FlagTable, type FlagValues } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeValue } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { readBytes } from '../shared/read-input.js';

const FLAGS = {
  check: { kind: 'bool', usage: 'write nothing; exit with 1 if a file would change or is not HCL' },
  list: { kind: 'bool', usage: 'print the names of changed files; default true' },
  write: { kind: 'bool', usage: 'write the files; default true' },
  recursive: { kind: 'bool', usage: 'include subdirectories' },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

export const fmt = defineCommand({
  flags: FLAGS,
  takes: '[<file or directory>... | -]',
  help: 'Formats job, configuration and policy files (.hcl, .nomad), by default those in the current directory. Changes only white space, and saves a changed file as UTF-8. "-" formats standard input and prints it.',
  run: async ({ flags, args, io }) => {
    if (args.includes('-')) {
      if (args.length > 1) throw new UsageError('"-" cannot be combined with other paths');
      return formatInput(flags, io);
    }
    let isClean = true;
    const onError = (path: string, problem: string): void => {
      isClean = false;
      io.writeError(`${path}: ${problem}\n`);
    };
    for (const path of args.length === 0 ? ['.'] : args) {
      for (const file of expandPath(path, { isRecursive: flags.recursive === true, onError })) {
        isClean = formatFile(file, flags, io) && isClean;
      }
    }
    return isClean ? 0 : 1;
  },
});

async function formatInput({ check }: Flags, io: CliIo): Promise<number> {
  const text = decodeText(await readBytes('-', io), { keepsLineEnds: true, name: 'stdin' });
  const formatted = formattedOr(text, 'stdin', io);
  if (formatted === undefined) return 1;
  writeValue(io, formatted);
  return check === true && formatted !== text ? 1 : 0;
}

/** @returns whether the file is valid and, with `-check`, already formatted */
function formatFile(file: string, { check, list, write }: Flags, io: CliIo): boolean {
  try {
    const text = decodeText(readFileSync(file), { keepsLineEnds: true });
    const formatted = formattedOr(text, file, io);
    if (formatted === undefined) return false;
    if (formatted === text) return true;
    if (check !== true && write !== false) writeFileSync(file, formatted);
    if (list !== false) io.writeOut(`${file}\n`);
    return check !== true;
  } catch (error) {
    io.writeError(`${file}: ${fileProblem(file, error)}\n`);
    return false;
  }
}

/** The formatted text; `undefined` for invalid HCL, which is reported. */
function formattedOr(text: string, name: string, io: CliIo): string | undefined {
  const { formatted, diagnostics } = formatHcl(text, name);
  if (formatted === undefined) io.writeError(`${diagnostics.map(formatDiagnostic).join('\n')}\n`);
  return formatted;
}

const isHclFile = (name: string): boolean => /\.(nomad|hcl)$/.test(name);

interface SearchOptions {
  readonly isRecursive: boolean;
  /** Reports a path that cannot be read. */
  readonly onError: (path: string, problem: string) => void;
}

/** The file itself, or the files of a directory, sorted by name. */
function expandPath(path: string, finding: SearchOptions): readonly string[] {
  try {
    if (statSync(path).isDirectory()) return listFiles(path, finding);
    if (isHclFile(path)) return [path];
    finding.onError(path, 'only .nomad and .hcl files can be formatted');
  } catch (error) {
    finding.onError(path, fileProblem(path, error));
  }
  return [];
}

function listFiles(directory: string, finding: SearchOptions): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const inner = directory === '.' ? entry.name : join(directory, entry.name);
      // Files in here are named after branches, and may end in .hcl without being HCL.
      if (entry.isDirectory()) return finding.isRecursive && entry.name !== '.git' ? expandPath(inner, finding) : [];
      return isHclFile(entry.name) && isFile(inner) ? [inner] : [];
    });
}

/** Follows links, but ignores dangling ones, which editors use as lock files. */
const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
