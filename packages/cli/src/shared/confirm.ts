import type { CliIo } from './cli-io.js';
import { TypedAnswers } from './prompter.js';

/** Asks the user a yes/no question; every other answer means no. */
export async function confirmed(io: CliIo, question: string): Promise<boolean> {
  io.writeOut(`${question} [y/N] `);
  const answers = new TypedAnswers(io);
  const isYes = isAgreement(await answers.next());
  answers.close();
  if (!isYes) io.writeOut('Cancelled.\n');
  return isYes;
}

export const isAgreement = (answer = ''): boolean => /^y(es)?$/i.test(answer);
