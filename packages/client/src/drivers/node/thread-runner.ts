import type { Clock } from '@steppe/runtime';
import { Worker } from 'node:worker_threads';
import { recordsDirectory } from '../../alloc-fs/records.js';
import { clientError } from '../../errors.js';
import { demandOfThread } from '../supervisor/cpu-demand.js';
import { overdueReason, Watchdog } from '../supervisor/watchdog.js';
import { RotatingFile } from '../supervisor/rotating-file.js';
import type { RunningTask, TaskExit, TaskStart, TaskUsage } from '../task-driver.js';
import { preloadOf, type ModuleTask } from './module-task.js';

export interface ThreadDeps {
  readonly clock: Clock;
  /** Path of the thread's preload. */
  readonly program: string;
  /** Measures the thread's demand for the CPU. Default: reads it from the system. */
  readonly observe?: typeof demandOfThread;
}

const MIB = 1_024 * 1_024;
/** Signals that ask a task to end, without the `SIG` prefix. */
const ENDING = ['INT', 'TERM', 'QUIT'];

/** Runs a module in a thread of this process. It starts quickly and ends with the agent. */
export function startThread(start: TaskStart, task: ModuleTask, deps: ThreadDeps): Promise<RunningTask> {
  const { memoryMb, memoryMaxMb } = start.resources;
  const { main, ...preload } = preloadOf(task, deps.program, start.env);
  const worker = new Worker(main, {
    name: start.taskName,
    argv: [...task.args],
    ...preload,
    stdout: true,
    stderr: true,
    resourceLimits: { maxOldGenerationSizeMb: memoryMaxMb || memoryMb },
  });
  return new Promise((resolve, reject) => {
    // It may be killed before it runs.
    for (const event of ['online', 'exit']) worker.once(event, () => resolve(running));
    worker.once('error', (error) =>
      reject(
        clientError(
          { code: 'DRIVER_START_FAILED', task: start.taskName },
          `failed to start ${task.module}: ${error.message}`,
        ),
      ),
    );
    const running = new ThreadTask(worker, start, task, deps);
  });
}

class ThreadTask implements RunningTask {
  /** A thread cannot be recovered. */
  readonly handle = {};
  readonly exit: Promise<TaskExit>;
  readonly #worker: Worker;
  readonly #clock: Clock;
  #reason = '';
  #exitCode: number | undefined;
  #isOver = false;

  constructor(
    worker: Worker,
    start: TaskStart,
    { heartbeatMs }: ModuleTask,
    { clock, observe = demandOfThread }: ThreadDeps,
  ) {
    this.#worker = worker;
    this.#clock = clock;
    if (!start.logs.disabled) this.#keep(start, 'stdout');
    const stderr = start.logs.disabled ? undefined : this.#keep(start, 'stderr');
    worker.on('error', (error: NodeJS.ErrnoException) => {
      this.#exitCode = 1;
      this.#reason ||= error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'out of memory' : '';
      stderr?.write(Buffer.from(`${error.stack ?? error.message}\n`), clock.now());
    });
    let threadId: number | undefined;
    const watchdog = new Watchdog(heartbeatMs, {
      clock,
      observe: () => observe(threadId),
      onOverdue: () => {
        this.#reason = overdueReason(heartbeatMs);
        void worker.terminate();
      },
    });
    worker.on('message', (message: { readonly kernelThreadId?: unknown } | null | undefined) => {
      // The program can send messages too.
      if (typeof message?.kernelThreadId === 'number') threadId ??= message.kernelThreadId;
      watchdog.beat();
    });
    this.exit = new Promise((resolve) => {
      worker.once('exit', (code) => {
        watchdog.stop();
        this.#isOver = true;
        stderr?.close();
        const reason = this.#reason;
        resolve({ exitCode: this.#exitCode ?? code, signal: 0, oomKilled: reason === 'out of memory', reason });
      });
    });
  }

  /** Threads receive no signals, so only signals that end a task are emulated. */
  async signal(signal: string): Promise<void> {
    const name = signal.replace(/^SIG/, '');
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
    if (ENDING.includes(name)) this.#worker.postMessage(`SIG${name}`);
    else if (name === 'KILL') await this.#worker.terminate();
    else {
      const taken = [...ENDING, 'KILL'].map((each) => `SIG${each}`).join(', ');
      throw clientError(
        { code: 'DRIVER_SIGNAL_INVALID', signal },
        `a task in a thread cannot be sent ${JSON.stringify(signal)}, only ${taken}`,
      );
    }
  }

  async stop({ signal, timeoutMs }: { readonly signal: string; readonly timeoutMs: number }): Promise<void> {
    if (this.#isOver) return;
    await this.signal(ENDING.includes(signal.replace(/^SIG/, '')) ? signal : 'SIGINT');
    const late = this.#clock.setTimer(timeoutMs, () => void this.#worker.terminate());
    await this.exit;
    late.cancel();
  }

  /** Always zero, because usage is not measured per thread. */
  async usage(): Promise<TaskUsage> {
    return { memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] };
  }

  async profile(): Promise<never> {
    throw new Error('it runs in a thread of the agent. Set its isolation to "sandbox" or "process"');
  }

  async detach(): Promise<void> {
    await this.#worker.terminate();
  }

  #keep(start: TaskStart, name: 'stdout' | 'stderr'): RotatingFile {
    const file = openOutput(start, name);
    this.#worker[name].on('data', (chunk: Buffer) => file.write(chunk, this.#clock.now()));
    this.#worker[name].once('close', () => file.close());
    return file;
  }
}

function openOutput({ logFolder, logs, taskFolder, taskName }: TaskStart, name: 'stdout' | 'stderr'): RotatingFile {
  const { maxFiles, maxFileSizeMb } = logs;
  return new RotatingFile({
    folder: logFolder,
    name: `${taskName}.${name}`,
    maxFiles,
    maxBytes: maxFileSizeMb * MIB,
    timesFolder: recordsDirectory(taskFolder),
  });
}
