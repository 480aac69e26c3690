import { Worker } from 'node:worker_threads';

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

/** A thread that ends the process if the main thread does not stop it in time. */
export class Watchdog {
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
