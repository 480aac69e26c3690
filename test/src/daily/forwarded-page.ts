import { finished, runProgram, steppePath } from '../kit/programs.js';
import { interrupt, waitForLocalPort } from './region.js';

/**
 * Fetches a page through `steppe port-forward`.
 * @param enter - command prefix that enters the network namespace of the agent
 * @returns the page, or else the messages of the command
 */
export async function fetchForwardedPage(enter: readonly string[], ...args: readonly string[]): Promise<string> {
  const options = { runner: [...enter, process.execPath] };
  const forward = runProgram(steppePath, ['port-forward', ...args], options);
  const script = `require('node:http').get('http://127.0.0.1:${await waitForLocalPort(forward)}', (reply) => reply.pipe(process.stdout))`;
  const { code, text } = await finished(runProgram('-e', [script], options));
  await interrupt(forward);
  return code === 0 ? text : forward.stderr;
}
