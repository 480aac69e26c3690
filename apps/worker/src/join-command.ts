import { flagHelp } from '@steppe/command-line';
import { JOIN_COMMAND, joinCluster, createProcessHost } from '@steppe/setup/internal';
import { errorMessage, parseGoFlags } from '@steppe/values';

/** Runs `steppe-worker join` with the words after its name. @returns the exit code */
export async function runJoin(words: readonly string[]): Promise<number> {
  const { stdout, stderr } = process;
  const { flags, takes, help } = JOIN_COMMAND;
  try {
    if (words.some((word) => /^--?h(elp)?$/.test(word))) {
      stdout.write(`Usage: steppe-worker join [options] ${takes}\n\n  ${help}\n\n${flagHelp(flags)}`);
      return 0;
    }
    const { values, args } = parseGoFlags(words, flags);
    const host = createProcessHost({
      environment: process.env,
      writeOut: (text) => void stdout.write(text),
      writeError: (text) => void stderr.write(text),
      input: () => process.stdin,
    });
    await joinCluster(values, args, host);
    return 0;
  } catch (error) {
    stderr.write(`${errorMessage(error)}\n`);
    return 1;
  } finally {
    // Exiting would discard output that pipes have not accepted yet.
    await Promise.all([stdout, stderr].map((out) => new Promise((resolve) => out.write('', resolve))));
  }
}
