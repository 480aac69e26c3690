import { decodeText } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { Questions } from '../shared/questions.js';

export const PASSPHRASE_VARIABLE = 'STEPPE_BACKUP_PASSPHRASE';
/** Short passphrases are refused, because a stolen file can be brute-forced offline. */
const MIN_LENGTH = 12;

type Io = Pick<CliIo, 'environment' | 'terminal' | 'input' | 'writeError'>;

/** Reads the passphrase from the file, the environment or the terminal. */
export async function readPassphrase(file: string | undefined, io: Io, use: 'encrypt' | 'decrypt'): Promise<string> {
  const passphrase =
    file === undefined ? io.environment[PASSPHRASE_VARIABLE] || (await ask(io, use)) : await readFrom(file);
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
    throw new UsageError(`A backup needs a passphrase: pass -passphrase-file, or set ${PASSPHRASE_VARIABLE}`);
  const questions = new Questions({ terminal, input, writeError });
  const prompt = async (question: string): Promise<string> => {
    const line = await questions.askSecret(question);
    if (line === undefined) throw new Error('No passphrase was entered');
    return line;
  };
  try {
    const passphrase = await prompt('Passphrase: ');
    if (use === 'encrypt' && (await prompt('Repeat it: ')) !== passphrase) throw new Error('The passphrases differ');
    return passphrase;
  } finally {
    await questions.close();
  }
}
