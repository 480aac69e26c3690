import { runProgramSync } from '@steppe/runtime/internal';
import { isatty, ReadStream } from 'node:tty';
import type { CliIo, UserTerminal } from '../shared/cli-io.js';

const INTERRUPTS = ['SIGINT', 'SIGTERM'] as const;
/** Restores the settings of the terminal after raw mode. */
let restoreTerminal: (() => void) | undefined;
let currentInput: NodeJS.ReadStream | undefined;

/** Runs a command with the streams, signals and environment of this process. @returns the exit code */
export async function withProcessIo(
  run: (io: CliIo) => Promise<number>,
  runAgent: CliIo['runAgentCommand'],
): Promise<number> {
  let isAgent = false;
  for (const out of [process.stdout, process.stderr]) {
    out.on('error', (error: NodeJS.ErrnoException) => {
      // An agent keeps working even if nothing reads its log.
      if (isAgent) return;
      // The reader, such as `head`, has closed the pipe because it needs no more output.
      if (error.code === 'EPIPE') process.exit(0);
      if (out === process.stdout) process.stderr.write(`Error writing the output: ${error.message}\n`);
      process.exit(1);
    });
  }

  const io: CliIo = {
    writeOut: (text) => void process.stdout.write(text),
    isTerminal: process.stdout.isTTY,
    isInputTerminal: isatty(0),
    writeError: (text) => void process.stderr.write(text),
    written: flushOutput,
    onInterrupt: (callback) => {
      for (const signal of INTERRUPTS) process.on(signal, callback);
      return () => {
        for (const signal of INTERRUPTS) process.off(signal, callback);
      };
    },
    onIdle: (callback) => void process.once('beforeExit', callback),
    input: openInput,
    ...(isatty(0) && process.stdout.isTTY ? { terminal: createTerminal(process.stdout) } : {}),
    openPage: async (url) => (await import('./open-page.js')).openPage(url),
    environment: process.env,
    runAgentCommand: (args) => {
      isAgent = true;
      return runAgent(args);
    },
  };
  const exitCode = await run(io);
  // Exiting would discard output that pipes have not accepted yet.
  await flushOutput();
  return exitCode;
}

/**
 * Returns standard input. A reader that stops early destroys the stream, so a terminal is reopened for later prompts.
 */
function openInput(): NodeJS.ReadStream {
  currentInput ??= process.stdin;
  if (currentInput.destroyed && isatty(0)) currentInput = new ReadStream(0);
  return currentInput;
}

/**
 * Enables raw mode with `stty`. Node's own raw mode still translates line endings of the output, which
 * moves the cursor of full-screen programs.
 */
function enableRawMode(stdin: NodeJS.ReadStream): void {
  const stty = (...args: readonly string[]): string =>
    runProgramSync('stty', args, { env: process.env, stdin: 'inherit' });
  try {
    const settings = stty('-g').trim();
    stty('raw', '-echo');
    restoreTerminal = () => void stty(settings);
  } catch {
    stdin.setRawMode(true);
    restoreTerminal = () => void stdin.setRawMode(false);
  }
}

function createTerminal(stdout: NodeJS.WriteStream): UserTerminal {
  return {
    size: () => ({ height: stdout.rows, width: stdout.columns }),
    onResize: (callback) => {
      stdout.on('resize', callback);
      return () => void stdout.off('resize', callback);
    },
    setRaw: (isRaw) => (isRaw ? enableRawMode(openInput()) : restoreTerminal?.()),
  };
}

async function flushOutput(): Promise<void> {
  await Promise.all([process.stdout, process.stderr].map((out) => new Promise((resolve) => out.write('', resolve))));
}
