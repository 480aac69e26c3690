import { decodeJson } from '@steppe/domain/decoding/internal';
import { Backoff, sleep, type Clock, type ProcessId, type Timer } from '@steppe/runtime';
import { isSameProcess, processId, SerialQueue, startProgram, titledShell } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { etcdEnvironment, readEtcdVersion } from './etcd-version.js';
import type { EtcdCommand, EtcdExit } from './supervisor-messages.js';

export interface EtcdProcessDeps {
  readonly clock: Clock;
  /** Sockets that etcd creates. Some versions fail to start if they already exist. */
  readonly sockets: () => readonly string[];
  onLine(line: string): void;
  onExit(exit: EtcdExit): void;
}

/** Lets the next supervisor find etcd if this one is killed. */
const PID_FILE = 'etcd.pid';
const RESTART = { baseMs: 500, maxMs: 10_000 };
/** Time between SIGTERM and SIGKILL, in milliseconds. */
const KILL_TIMEOUT_MS = 10_000;
const POLL_MS = 20;

/** Runs etcd in the working directory, and restarts it if it crashes. */
export class EtcdProcess {
  readonly #deps: EtcdProcessDeps;
  readonly #backoff = new Backoff(RESTART);
  #wanted: EtcdCommand | undefined;
  #child: ChildProcess | undefined;
  #restart: Timer | undefined;
  /** Starts and stops. */
  readonly #changes = new SerialQueue();

  constructor(deps: EtcdProcessDeps) {
    this.#deps = deps;
  }

  get isWanted(): boolean {
    return this.#wanted !== undefined;
  }

  /**
   * Replaces the running command, unless it is the same. Resolves once etcd has been spawned.
   * @throws an `Error` if the binary does not have the command's version
   */
  run(command: EtcdCommand): Promise<void> {
    return this.#changes.run(async () => {
      if (isDeepStrictEqual(command, this.#wanted)) return;
      await this.#end();
      await killOrphan(this.#deps.clock);
      await requireVersion(command);
      this.#wanted = command;
      this.#start();
    });
  }

  /** Resolves once etcd has exited. */
  halt(): Promise<void> {
    return this.#changes.run(() => this.#end());
  }

  async #end(): Promise<void> {
    this.#wanted = undefined;
    this.#restart?.cancel();
    const child = this.#child;
    if (child === undefined) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGTERM');
    const kill = this.#deps.clock.setTimer(KILL_TIMEOUT_MS, () => child.kill('SIGKILL'));
    await ended;
    kill.cancel();
  }

  /** A package upgrade may have replaced the binary, and only the agent can decide whether the new one is safe. */
  #restartIfUnchanged(command: EtcdCommand): Promise<void> {
    return this.#changes.run(async () => {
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
    const child = startProgram(command.program, command.args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env,
      keepsOomProtection: true,
    });
    this.#child = child;
    for (const output of [child.stdout, child.stderr]) {
      createInterface({ input: output }).on('line', (line) => this.#deps.onLine(line));
    }
    const guard = child.pid === undefined ? undefined : spawnWatchdog(child.pid);
    const startedAt = this.#deps.clock.monotonic();
    let isOver = false;
    const over = (reason: string, code: number | null): void => {
      if (isOver) return;
      isOver = true;
      guard?.kill();
      this.#child = undefined;
      // It was stopped on purpose.
      if (this.#wanted !== command) return;
      // etcd exits with code 0 on its own only after it was removed from the cluster.
      const wasRemoved = code === 0;
      if (this.#deps.clock.monotonic() - startedAt > RESTART.maxMs) this.#backoff.reset();
      if (wasRemoved) this.#wanted = undefined;
      else
        this.#restart = this.#deps.clock.setTimer(this.#backoff.next(), () => void this.#restartIfUnchanged(command));
      this.#deps.onExit({ wasRemoved, reason });
    };
    child.once('error', (error) => over(error.message, null));
    child.once('exit', (code, signal) => over(signal === null ? `exit code ${code}` : `signal ${signal}`, code));
  }
}

async function requireVersion({ program, version }: EtcdCommand): Promise<void> {
  const found = await readEtcdVersion(program);
  if (found !== version) throw new Error(`${program} has changed from etcd ${version} to ${found}`);
}

/**
 * Spawns a watchdog that kills etcd when this process dies, because etcd cannot reach its peers without the tunnels.
 */
function spawnWatchdog(pid: number): ChildProcess {
  try {
    writeFileSync(PID_FILE, JSON.stringify(processId(pid)));
  } catch {
    // The disk is full. etcd will report that.
  }
  const stdio = ['pipe', 'ignore', 'ignore'] as const;
  const watchdog = { title: `steppe-etcd-watchdog ${pid}`, script: 'read -r _; kill -KILL "$1"' };
  const { words, env } = titledShell(watchdog, [`${pid}`]);
  const guard = startProgram(words[0], words.slice(1), { env, stdio, detached: true, keepsOomProtection: true });
  guard.once('error', () => undefined);
  return guard;
}

const PID_RECORD = v.object({
  pid: v.pipe(v.number(), v.minValue(2)),
  start: v.string(),
  boot: v.optional(v.string()),
});

/** Kills an etcd that outlived its supervisor and waits for it, because two processes cannot share a data directory. */
async function killOrphan(clock: Clock): Promise<void> {
  let orphan: ProcessId;
  try {
    orphan = decodeJson(PID_RECORD, readFileSync(PID_FILE, 'utf8'));
  } catch {
    return;
  }
  while (isSameProcess(orphan)) {
    process.kill(orphan.pid, 'SIGKILL');
    await sleep(clock, POLL_MS);
  }
}
