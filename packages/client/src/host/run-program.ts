import { spawn } from 'node:child_process';
import { TOOL_PATH } from './system-tools.js';

/**
 * Runs a system program and resolves with its stdout. Rejects with its stderr.
 * @param input - its stdin
 */
export type RunProgram = (program: string, args: readonly string[], input?: string) => Promise<string>;

const TIMEOUT_MS = 30_000;

export const runProgram: RunProgram = (program, args, input = '') =>
  new Promise((resolve, reject) => {
    const child = spawn(program, args, { env: { PATH: TOOL_PATH }, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' });
    const out: Buffer[] = [];
    const problems: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => out.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => problems.push(chunk));
    // A program that fails at once does not read its input.
    child.stdin.on('error', () => undefined);
    child.once('error', reject);
    child.once('close', (code, signal) => {
      if (code === 0) resolve(Buffer.concat(out).toString());
      else {
        const reason = Buffer.concat(problems).toString().trim() || `ended with ${signal ?? `code ${code}`}`;
        reject(new Error(`${program} ${args.join(' ')}: ${reason}`));
      }
    });
    child.stdin.end(input);
  });
