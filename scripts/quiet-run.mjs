import { spawn } from 'node:child_process';

/** Delay before the user is told what is running, milliseconds. */
const NOTICE_DELAY_MS = 2_000;

/**
 * Runs a program and writes its output to standard error only if it fails. Standard output stays free for the program that
 * the user has asked for.
 * @param what - printed on standard error if the program takes long, such as `Building`
 * @returns the exit code
 */
export function runQuietly(what, file, args, options) {
  return new Promise((resolve) => {
    const output = [];
    const child = spawn(file, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => output.push(chunk));
    const timer = setTimeout(() => process.stderr.write(`${what}, which can take a minute …\n`), NOTICE_DELAY_MS);
    const end = (code, problem = '') => {
      clearTimeout(timer);
      if (code !== 0) process.stderr.write(Buffer.concat([...output, Buffer.from(problem)]));
      resolve(code);
    };
    child.once('error', (error) => end(1, `${error.message}\n`));
    child.once('close', (code) => end(code ?? 1));
  });
}
