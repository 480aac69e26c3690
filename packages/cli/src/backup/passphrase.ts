import { decodeText } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';

const VARIABLE = 'STEPPE_BACKUP_PASSPHRASE';
/** A stolen file can be brute-forced offline. */
const MIN_LENGTH = 12;
const KEYS = { cancel: '\u0003\u0004', erase: '\b\u007F', clear: '\u0015', enter: '\r\n' };

type Io = Pick<CliIo, 'environment' | 'terminal' | 'input' | 'writeError'>;

/** Reads the passphrase from the file, the environment or the terminal. */
export async function readPassphrase(file: string | undefined, io: Io, use: 'encrypt' | 'decrypt'): Promise<string> {
  const passphrase = file === undefined ? io.environment[VARIABLE] || (await ask(io, use)) : await readFrom(file);
  if (use === 'encrypt' && passphrase.length < MIN_LENGTH)
    throw new Error(`The passphrase must have at least ${MIN_LENGTH} characters`);
  // Binary data would lose most of its entropy as text, and could not be typed for a restore.
  if (/[\p{Cc}\uFFFD]/u.test(passphrase)) throw new Error('The passphrase must be one line of text');
  return passphrase;
}

async function readFrom(file: string): Promise<string> {
  try {
    return decodeText(await readFile(file)).replace(/\n$/, '');
  } catch (error) {
    throw new Error(`Error reading the passphrase from ${file}: ${fileProblem(file, error)}`, { cause: error });
  }
}

async function ask({ terminal, input, writeError }: Io, use: 'encrypt' | 'decrypt'): Promise<string> {
  if (terminal === undefined)
    throw new UsageError(`A backup needs a passphrase: pass -passphrase-file, or set ${VARIABLE}`);
  const lines = readLines(input());
  const prompt = async (question: string): Promise<string> => {
    terminal.setRaw(true);
    try {
      writeError(question);
      const line = await lines.next();
      if (line.done === true) throw new Error('No passphrase was entered');
      return line.value;
    } finally {
      terminal.setRaw(false);
      writeError('\n');
    }
  };
  try {
    const passphrase = await prompt('Passphrase: ');
    if (use === 'encrypt' && (await prompt('Repeat it: ')) !== passphrase) throw new Error('The passphrases differ');
    return passphrase;
  } finally {
    await lines.return();
  }
}

/** Raw mode hides the input, but leaves its editing to us. */
async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<string, void> {
  const decoder = new TextDecoder();
  const typed: string[] = [];
  for await (const chunk of input) {
    for (const key of decoder.decode(chunk, { stream: true })) {
      if (KEYS.cancel.includes(key)) return;
      if (KEYS.enter.includes(key)) yield typed.splice(0).join('');
      else if (KEYS.erase.includes(key)) typed.pop();
      else if (key === KEYS.clear) typed.length = 0;
      else typed.push(key);
    }
  }
}
