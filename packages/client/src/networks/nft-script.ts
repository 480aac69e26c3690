import type { RunProgram } from '../host/run-program.js';

/**
 * Node.js gives a child a socket as its input, and nftables 1.0.9 reads only a file or a pipe. A here-document is one of
 * these, and `exec` keeps the process, so that a timeout or a signal reaches nft itself.
 */
const WITH_READABLE_INPUT = 'exec nft "$@" -f - <<END\n$(cat)\nEND';

/** Runs the commands of nft as one transaction. */
export async function runNftScript(
  run: RunProgram,
  commands: readonly string[],
  flags: readonly string[] = [],
): Promise<void> {
  if (commands.length === 0) return;
  const args = ['-c', WITH_READABLE_INPUT, 'nft', ...flags];
  await run('sh', args, commands.join('\n')).catch((error: Error) => {
    // Operators read this message, and should see the command that has failed instead of its wrapper.
    throw Object.assign(error, { message: error.message.replace(`sh -c ${WITH_READABLE_INPUT} `, '') });
  });
}
