import type { Clock, ProcessId, Timer } from '@steppe/runtime';
import { Backoff, isSameProcess, processId, sleep } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isDeepStrictEqual } from 'node:util';
import { etcdEnvironment, etcdVersion } from './etcd-version.js';
import type { EtcdCommand, EtcdExit } from './keeper-messages.js';

export interface EtcdProcessDeps {
  readonly clock: Clock;
  /** Sockets that etcd creates. Some versions do not start if they exist. */
  readonly sockets: () => readonly string[];
  onLine(line: string): void;
  onExit(exit: EtcdExit): void;
}

/** Names the process for the next keeper, in case this one is killed. */
const PID_FILE = 'etcd.pid';
const RESTART = { baseMs: 500, maxMs: 10_000 };
/** How long etcd may take to end, in milliseconds. */
const END_MS = 10_000;
const POLL_MS = 20;

/** Runs etcd in the current folder, and starts it again if it crashes. */
export class EtcdProcess {
  readonly #deps: EtcdProcessDeps;
  readonly #backoff = new Backoff(RESTART);
  #wanted: EtcdCommand | undefined;
  #child: ChildProcess | undefined;
  #restart: Timer | undefined;
  /** Ends with the running change, because changes come one after another. */
  #changing: Promise<void> = Promise.resolve();

  constructor(deps: EtcdProcessDeps) {
    this.#deps = deps;
  }

  get isWanted(): boolean {
    return this.#wanted !== undefined;
  }

  /**
   * Runs a command instead of the previous one, unless they are equal. Resolves when it has started.
   * @throws an `Error` if the program does not have the version of the command
   */
  run(command: EtcdCommand): Promise<void> {
    return this.#alone(async () => {
      if (isDeepStrictEqual(command, this.#wanted)) return;
      await this.#end();
      await endOrphan(this.#deps.clock);
      await requireVersion(command);
      this.#wanted = command;
      this.#start();
    });
  }

  /** Resolves when etcd has ended. */
  halt(): Promise<void> {
    return this.#alone(() => this.#end());
  }

  #alone(change: () => Promise<void>): Promise<void> {
    const done = this.#changing.then(change);
    this.#changing = done.catch(() => undefined);
    return done;
  }

  async #end(): Promise<void> {
    this.#wanted = undefined;
    this.#restart?.cancel();
    const child = this.#child;
    if (child === undefined) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGTERM');
    const kill = this.#deps.clock.setTimer(END_MS, () => child.kill('SIGKILL'));
    await ended;
    kill.cancel();
  }

  /** A package upgrade may have replaced the program, and only the agent can decide whether the new one is safe. */
  #startAgain(command: EtcdCommand): Promise<void> {
    return this.#alone(async () => {
      if (this.#wanted !== command) return;
      try {
        await requireVersion(command);
        this.#start();
      } catch (error) {
        this.#wanted = undefined;
        this.#deps.onLine(JSON.stringify({ level: 'warn', msg: 'not restarting etcd', error: errorMessage(error) }));
      }
    });
  }

  #start(): void {
    const command = this.#wanted;
    if (command === undefined) return;
    for (const socket of this.#deps.sockets()) rmSync(socket, { force: true });
    const env = etcdEnvironment(command.version);
    const child = spawn(command.program, command.args, { stdio: ['ignore', 'pipe', 'pipe'], env });
    this.#child = child;
    for (const output of [child.stdout, child.stderr]) {
      createInterface({ input: output }).on('line', (line) => this.#deps.onLine(line));
    }
    const guard = child.pid === undefined ? undefined : guarded(child.pid);
    const startedAt = this.#deps.clock.monotonic();
    let isOver = false;
    const over = (reason: string, code: number | null): void => {
      if (isOver) return;
      isOver = true;
      guard?.kill();
      this.#child = undefined;
      // It was stopped on purpose.
      if (this.#wanted !== command) return;
      // etcd ends normally by itself only if it has been removed.
      const wasRemoved = code === 0;
      if (this.#deps.clock.monotonic() - startedAt > RESTART.maxMs) this.#backoff.reset();
      if (wasRemoved) this.#wanted = undefined;
      else this.#restart = this.#deps.clock.setTimer(this.#backoff.next(), () => void this.#startAgain(command));
      this.#deps.onExit({ wasRemoved, reason });
    };
    child.once('error', (error) => over(error.message, null));
    child.once('exit', (code, signal) => over(signal === null ? `exit code ${code}` : `signal ${signal}`, code));
  }
}

async function requireVersion({ program, version }: EtcdCommand): Promise<void> {
  const found = await etcdVersion(program);
  if (found !== version) throw new Error(`${program} has changed from etcd ${version} to ${found}`);
}

/** Starts a process that kills etcd when this one is gone, because etcd cannot reach the other members then. */
function guarded(pid: number): ChildProcess {
  try {
    writeFileSync(PID_FILE, JSON.stringify(processId(pid)));
  } catch {
    // The disk is full. etcd will report that.
  }
  const stdio = ['pipe', 'ignore', 'ignore'] as const;
  const guard = spawn('/bin/sh', ['-c', 'read -r _; kill -KILL "$0"', `${pid}`], { stdio: [...stdio], detached: true });
  guard.once('error', () => undefined);
  return guard;
}

/** Waits for the end of etcd if its keeper was killed, because two cannot use the same data. */
async function endOrphan(clock: Clock): Promise<void> {
  let orphan: ProcessId;
  try {
    const { pid, start, boot } = JSON.parse(readFileSync(PID_FILE, 'utf8')) as Partial<ProcessId>;
    if (typeof pid !== 'number' || pid <= 1 || typeof start !== 'string') return;
    orphan = { pid, start, boot };
  } catch {
    return;
  }
  while (isSameProcess(orphan)) {
    process.kill(orphan.pid, 'SIGKILL');
    await sleep(clock, POLL_MS);
  }
}
