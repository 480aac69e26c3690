import { errorMessage } from '@steppe/values';
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { SHELLS, type InstalledProgram, type Shell, type UserDirs } from './shells.js';
import { addLine, hasLine, removeLines } from './start-up-file.js';

/** What a program prints, and its exit code. */
interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly error: string;
}

/** Changes one shell. @returns a sentence about it; `undefined` if the user does not have the shell */
type Change = (shell: Shell, program: InstalledProgram, directories: UserDirs) => string | undefined;

/** @param args - `-autocomplete-install` or `-autocomplete-uninstall` */
export function changeCompletion(
  [flag = '', stray]: readonly string[],
  program: InstalledProgram,
  directories: UserDirs,
): Outcome {
  if (stray !== undefined) return { code: 1, out: '', error: `${flag} takes no arguments, got ${stray}\n` };
  const change = flag.endsWith('-uninstall') ? uninstall : install;
  const told: string[] = [];
  const failed: string[] = [];
  for (const shell of SHELLS) {
    try {
      const sentence = change(shell, program, directories);
      if (sentence !== undefined) told.push(`${sentence}\n`);
    } catch (error) {
      failed.push(`${shell.name}: ${errorMessage(error)}\n`);
    }
  }
  if (told.length + failed.length === 0) {
    failed.push(`found no startup file for ${SHELLS.map(({ name }) => name).join(', ')} in ${directories.home}\n`);
  }
  return { code: failed.length === 0 ? 0 : 1, out: told.join(''), error: failed.join('') };
}

const install: Change = (shell, program, directories) => {
  const places = shell.places(directories, program.name);
  const place = places.find(({ sign }) => existsSync(sign));
  if (place === undefined) return undefined;
  const { file, sign } = place;
  // The user could not change what root creates there.
  if (!existsSync(file) && process.geteuid?.() === 0 && statSync(sign).uid !== 0)
    return `not installed in ${sign}, which belongs to another user; run this command as that user`;
  const line = `${shell.line(program)}${markOf(program)}`;
  if (hasLine(file, line)) return `already installed in ${file}`;
  // The program may have moved since an earlier installation.
  removeFrom(file, program);
  mkdirSync(dirname(file), { recursive: true });
  addLine(file, line);
  return `installed in ${file}; takes effect in new shells`;
};

const uninstall: Change = (shell, program, directories) => {
  const places = shell.places(directories, program.name).filter(({ sign }) => existsSync(sign));
  const [first] = places;
  if (first === undefined) return undefined;
  const changed = places.filter(({ file }) => removeFrom(file, program));
  for (const { file, sign } of changed) {
    // Only a startup file was there before.
    if (file !== sign && statSync(file).size === 0) rmSync(file);
  }
  const files = changed.map(({ file }) => file).join(' and ');
  return files === '' ? `not installed in ${first.file}` : `removed from ${files}`;
};

/** Comment that identifies the line, for users and for uninstalling. */
const markOf = ({ name }: InstalledProgram): string => ` # ${name} -autocomplete-install`;

const removeFrom = (file: string, program: InstalledProgram): boolean =>
  removeLines(file, (line) => line.endsWith(markOf(program)) && !line.startsWith('#'));
