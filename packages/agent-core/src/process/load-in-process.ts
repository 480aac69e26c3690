import { Worker } from 'node:worker_threads';
import type { AgentConfig } from '@steppe/config';
import type { LoadedExtension } from '@steppe/extension';
import { extensionError } from '@steppe/extension/internal';
import { trustSystemByDefault } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { loadForAgent } from './configured-extensions.js';

/** The loader's own timer comes first, unless the thread is blocked. */
const WATCHDOG_DELAY_MS = 2_000;

/** The inspector interrupts running JavaScript. It cannot interrupt a blocking system call, which leaves SIGKILL. */
const PROGRAM = `
const { writeSync } = require('node:fs');
let timer;
function end(line) {
  writeSync(2, line);
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), 10000);
  try {
    const session = new (require('node:inspector').Session)();
    session.connectToMainThread();
    session.post('Runtime.evaluate', { expression: 'process.reallyExit(1)' });
  } catch {
    process.kill(process.pid, 'SIGKILL');
  }
}
require('node:worker_threads').parentPort.on('message', ({ ms, line }) => {
  clearTimeout(timer);
  timer = setTimeout(end, ms, line);
});`;

/**
 * Loads the extensions of an agent that owns its process, and also fails if one of them blocks the thread or causes an
 * uncaught error. SIGINT and SIGTERM have no listeners meanwhile, so that they end even a blocked process.
 */
export async function loadInProcess(config: AgentConfig, process: NodeJS.Process): Promise<readonly LoadedExtension[]> {
  if (config.extension.length === 0) return [];
  // Extensions connect with `fetch` or libraries of their own.
  trustSystemByDefault();
  const watchdog = new Watchdog();
  let current = '';
  let fail: (error: Error) => void;
  const failed = new Promise<never>((_resolve, reject) => (fail = reject));
  const onUncaught = (error: unknown): void =>
    fail(extensionError(current, `uncaught error while it was loading: ${errorMessage(error)}`, error));
  const onSignal = (signal: string): void => fail(new Error(`Caught signal: ${signal}`));
  const onExit = (code: number): void => {
    const { message } = extensionError(current, `has ended the process while it was loading, with exit code ${code}`);
    process.stderr.write(`==> ${message}\n`);
  };
  // The first process of a container does not get signals for which it has no listener.
  const signals = process.pid === 1 ? ['SIGINT', 'SIGTERM'] : [];
  const load = async (): Promise<readonly LoadedExtension[]> => {
    const extensions = await loadForAgent(config, (name, timeoutMs) => {
      current = name;
      const { message } = extensionError(name, `blocked the process for more than ${timeoutMs / 1000}s`);
      watchdog.arm(timeoutMs + WATCHDOG_DELAY_MS, `==> ${message}\n`);
    });
    // Node.js reports unhandled rejections only after the pending promises.
    await new Promise((resolve) => setImmediate(resolve));
    return extensions;
  };
  process.on('uncaughtException', onUncaught).on('exit', onExit);
  for (const signal of signals) process.on(signal, onSignal);
  try {
    return await Promise.race([load(), failed]);
  } finally {
    watchdog.stop();
    process.off('uncaughtException', onUncaught).off('exit', onExit);
    for (const signal of signals) process.off(signal, onSignal);
  }
}

/** A thread that ends the process if the main thread does not stop it in time. */
class Watchdog {
  // Without a thread, for example at a limit of processes, only the protection is lost.
  readonly #thread = new Worker(PROGRAM, { eval: true, execArgv: [] }).on('error', () => undefined);

  /** Writes `line` to stderr after `ms`, and exits with code 1. Replaces the previous deadline. */
  arm(ms: number, line: string): void {
    this.#thread.postMessage({ ms, line }, []);
  }

  stop(): void {
    void this.#thread.terminate();
  }
}
