import type { CliIo } from './cli-io.js';
import { Prompter } from './prompter.js';

/** Asks the user a yes/no question; every other answer means no. */
export async function confirm(io: CliIo, question: string): Promise<boolean> {
  io.writeOut(`${question} [y/N] `);
  const prompter = new Prompter(io);
  const isConfirmed = isYes(await prompter.next());
  prompter.close();
  if (!isConfirmed) io.writeOut('Cancelled.\n');
  return isConfirmed;
}

export const isYes = (answer = ''): boolean => /^y(es)?$/i.test(answer);
