import { similarWord } from '@steppe/values';
import { readTextFile } from '@steppe/values/internal';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { appError } from '../errors.js';
import { isFile } from './node-command.js';
import { PART_NAME } from './package-settings.js';
import { withoutComment } from './shell-words.js';

interface Procfile {
  /** By the names of their processes. */
  readonly commands: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

const SPECIAL = ['web', 'release'];

/** @param setting - the value of `procfile` */
export function readProcfile(directory: string, setting: boolean | undefined): Procfile {
  const file = join(directory, 'Procfile');
  const unread = (...warnings: readonly string[]): Procfile => ({ commands: {}, warnings });
  if (setting === false) return unread();
  if (!isFile(file)) {
    const misnamed = readdirSync(directory).filter((name) => /^\.?procfile(?:\.(?:txt|rtf|js|ya?ml))?$/i.test(name));
    return unread(
      ...misnamed.map((name) => `${name} is not followed, because it is not a file with the exact name Procfile`),
    );
  }

  const commands = new Map<string, string>();
  const warnings: string[] = [];
  const entries = readEntries(file);
  if (entries.length === 0) return unread('the Procfile names no process');
  const names = entries.map(({ name }) => name);
  for (const { name, command, line } of entries) {
    const doubts = [
      commands.has(name) && `this replaces an earlier command for "${name}"`,
      nameWarning(name, command, names),
      /[\u2018\u2019\u201c\u201d]|\s[\u2013\u2014]/.test(command) &&
        'typographic quotes and dashes are passed on as text. Type ", \' or --',
      /%[A-Z_]{3,40}%|\$env:/.test(command) && 'variables in the syntax of Windows are not expanded. Write $NAME',
      /\s(?:web|worker|release):\s/.test(command) &&
        `the whole line is the command of "${name}". Give each process a line`,
      /\s\/\/(?:\s|$)/.test(command) && 'the text from // on is a part of the command. A comment begins with #',
    ];
    for (const doubt of doubts) if (doubt !== false) warnings.push(`Procfile, line ${line}: ${doubt}`);
    commands.set(name, command);
  }
  return { commands: Object.fromEntries(commands), warnings };
}

interface Entry {
  readonly name: string;
  readonly command: string;
  readonly line: number;
}

function readEntries(file: string): readonly Entry[] {
  // Text from web pages has invisible characters, and spaces that a shell does not know.
  const lines = readTextFile(file)
    .replaceAll(/[\u200b\u2060\ufeff]/g, '')
    .replaceAll(/\p{Zs}/gu, ' ')
    .split(/\r\n?|\n/)
    .map((line) => line.trim());
  const entries: Entry[] = [];
  for (let at = 0; at < lines.length; at += 1) {
    const line = at + 1;
    let text = withoutComment(lines[at] ?? '');
    if (text === '' || text === '---' || text.startsWith('//')) continue;
    while (text.endsWith('\\')) {
      at += 1;
      text = withoutComment(`${text.slice(0, -1).trimEnd()} ${lines[at] ?? ''}`);
    }
    const [label = '', ...rest] = unquoted(text).split(':');
    const [name, command] = [label.trim(), unquoted(rest.join(':').trim())];
    if (!PART_NAME.test(name) || command === '')
      throw appError(
        'APP_PROJECT_INVALID',
        `Error in ${file}, line ${line}: expected NAME: command. A name has up to 40 letters, digits, - and _, and begins with a letter or digit`,
      );
    entries.push({ name: SPECIAL.find((each) => each === name.toLowerCase()) ?? name, command, line });
  }
  return entries;
}

/** `echo` on Windows leaves quotes around a line, and users of YAML put them around a command. */
const unquoted = (text: string): string => (/^(?:"[^"]*"|'[^']*')$/.test(text) ? text.slice(1, -1).trim() : text);

/** Any other name is that of a worker, which its author may not have meant. */
function nameWarning(name: string, command: string, names: readonly string[]): string | false {
  if (SPECIAL.includes(name)) return false;
  const similar = similarWord(name.toLowerCase(), SPECIAL);
  const isWeb = similar === 'web' || /^(?:www|http|app|api|server|web-?(?:app|server))$/i.test(name);
  if ((isWeb && !names.includes('web')) || /\$\{?PORT\b/.test(command))
    return `"${name}" is a worker, and gets no port. Only "web" answers requests`;
  return (
    (similar === 'release' || /^(?:migrate|migrations?|(?:pre|post)deploy|build|console)$/i.test(name)) &&
    `"${name}" is a worker, which is restarted whenever it ends. Only "release" runs once`
  );
}
