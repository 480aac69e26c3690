import { spawn, type ChildProcess } from 'node:child_process';

export interface ProgramOptions {
  /** Command that runs the file. Default: Node.js; empty if the file is executable. */
  readonly runner?: readonly string[];
  readonly cwd?: string;
  /** Added to the environment of this process; `undefined` removes a variable. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

/** A child process that runs a JavaScript file or a program, with its output so far. */
export class Program {
  readonly #child: ChildProcess;
  #stdout = '';
  #stderr = '';
  readonly #watchers = new Set<() => void>();
  /** The exit code when the process has ended; `undefined` if a signal ended it. */
  readonly exit: Promise<number | undefined>;

  constructor(
    file: string,
    args: readonly string[],
    { cwd, environment = {}, runner = [process.execPath] }: ProgramOptions = {},
  ) {
    const [command = file, ...rest] = [...runner, file, ...args];
    this.#child = spawn(command, rest, {
      cwd,
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#stdout += text;
      this.#wake();
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr += text;
      this.#wake();
    });
    // `close` instead of `exit`, because all output has been read by then.
    this.exit = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('close', (code) => resolve(code ?? undefined));
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** All output so far. */
  get output(): string {
    return this.#stdout + this.#stderr;
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Resolves when the output contains the text. Rejects if the process ends without it. */
  waitFor(text: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (!this.output.includes(text)) return;
        this.#watchers.delete(check);
        resolve();
      };
      this.#watchers.add(check);
      check();
      const failed = (reason: unknown): void =>
        reject(new Error(`the program ended (${String(reason)}) without writing ${text}:\n${this.output}`));
      this.exit.then(failed, failed);
    });
  }

  #wake(): void {
    for (const watcher of this.#watchers) watcher();
  }
}
