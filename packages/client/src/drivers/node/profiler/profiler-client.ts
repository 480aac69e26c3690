import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import { raceDeadline, retry, withDeadline } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { basename, dirname } from 'node:path';
import { addAbortSignal } from 'node:stream';
import * as v from 'valibot';
import { hasCode, openBelow, using } from '../../../alloc-fs/directory.js';
import { SECRETS_DIR } from '../../../alloc-fs/secrets-mounts.js';
import { countNodeProcesses, readAnonymousBytes } from '../../process-usage.js';
import type { RunningTask, RuntimeReadings, TaskStart } from '../../task-driver.js';
import { memoryLimitMb } from '../node-command.js';
import { PROFILER_SOCKET, type CaptureRecord, type ProfilerRequest } from './protocol.js';

interface ProfilerClientOptions {
  readonly clock: Clock;
  /** Whether a cgroup limits the task's memory. */
  readonly isLimited: () => boolean;
}

const MIB = 1_048_576;
/** The limit of macOS. On Linux, the path of a handle is always short. */
const MAX_PATH_BYTES = 103;
/** A task counts as running a moment before its preload listens. */
const WHILE_STARTING = { backoff: { baseMs: 50, maxMs: 500 }, maxAttempts: 10 };
const NO_PROFILER = `nothing listens on ${SECRETS_DIR}/${PROFILER_SOCKET}: an earlier release has started the task, or the task has removed the socket. Restart the task`;

const AMOUNT = v.pipe(v.number(), v.minValue(0), v.maxValue(Number.MAX_SAFE_INTEGER));
const BYTES = v.pipe(AMOUNT, v.integer());
const READINGS = v.object({
  eventLoopDelayP50Ms: AMOUNT,
  eventLoopDelayP99Ms: AMOUNT,
  eventLoopDelayMaxMs: AMOUNT,
  heapUsedBytes: BYTES,
  heapLimitBytes: BYTES,
});
const MAX_READINGS_BYTES = 4_096;
/** A task is asked at most this often. */
const FRESH_MS = 1_000;
/** Callers wait this long for a busy task, and then get its previous answer. */
const WAIT_MS = 500;
/** The deadline of an answer, and the age at which it no longer counts. */
const STALE_MS = 30_000;

/** Adds profiles and the readings of Node.js to a task in a process. */
export function withProfiler<T extends RunningTask | undefined>(
  running: T,
  { taskFolder, resources }: TaskStart,
  { clock, isLimited }: ProfilerClientOptions,
): T {
  if (running === undefined) return running;
  const readUsage = running.usage.bind(running);
  const readings = new LatestReadings(taskFolder, clock);
  const usage: RunningTask['usage'] = async (options) => {
    if (options?.withRuntime !== true) return readUsage();
    return { ...(await readUsage()), runtime: await readings.read() };
  };
  const profile: RunningTask['profile'] = async ({ signal, ...request }) => {
    const isRetryable = (error: unknown): boolean => hasCode(error, 'ENOENT', 'ECONNREFUSED');
    try {
      return await retry({ ...WHILE_STARTING, clock, signal, isRetryable }, async () => {
        const { pids } = await readUsage();
        const usedBytes = readAnonymousBytes(pids);
        const spareBytes = isLimited() ? memoryLimitMb(resources) * MIB - usedBytes : undefined;
        const reply = await sendRequest(taskFolder, { ...request, spareBytes }, signal);
        const count = countNodeProcesses(pids) - 1;
        if (count > 0) reply.unshift(`${JSON.stringify({ type: 'others', count } satisfies CaptureRecord)}\n`);
        return reply;
      });
    } catch (error) {
      if (!isRetryable(error)) throw error;
      throw new Error(running.hasEnded === true ? 'it has ended' : NO_PROFILER, { cause: error });
    }
  };
  return Object.assign(running, { usage, profile });
}

/** Shares one request among all callers. */
class LatestReadings {
  readonly #taskDir: string;
  readonly #clock: Clock;
  #latest: RuntimeReadings | undefined;
  #answeredMs = Number.NEGATIVE_INFINITY;
  #waiting: Promise<void> | undefined;

  constructor(taskDir: string, clock: Clock) {
    this.#taskDir = taskDir;
    this.#clock = clock;
  }

  /** `undefined` if the task has given no valid answer lately. */
  async read(): Promise<RuntimeReadings | undefined> {
    const clock = this.#clock;
    if (clock.monotonic() - this.#answeredMs >= FRESH_MS) {
      this.#waiting ??= raceDeadline({ clock, timeoutMs: WAIT_MS }, () => this.#refresh()).catch(() => undefined);
      await this.#waiting;
    }
    return clock.monotonic() - this.#answeredMs < STALE_MS ? this.#latest : undefined;
  }

  async #refresh(): Promise<void> {
    this.#latest = await withDeadline({ clock: this.#clock, timeoutMs: STALE_MS }, async (signal) => {
      const socket = await sendRequest(this.#taskDir, { kind: 'usage' }, signal);
      return decodeJson(READINGS, (await readBody(socket, MAX_READINGS_BYTES)).toString());
    }).catch(() => undefined);
    this.#answeredMs = this.#clock.monotonic();
    this.#waiting = undefined;
  }
}

/** Connects through a handle on the socket, so that no link can lead the agent to another one. */
async function sendRequest(taskDir: string, request: ProfilerRequest, signal: AbortSignal): Promise<Socket> {
  const secrets = openBelow(dirname(taskDir), [basename(taskDir), SECRETS_DIR]);
  const entry = using(secrets, () => secrets.entry(PROFILER_SOCKET));
  return using(entry, async () => {
    if (entry.isLink || !entry.stats.isSocket()) throw new Error(`it has replaced ${SECRETS_DIR}/${PROFILER_SOCKET}`);
    if (Buffer.byteLength(entry.pinnedPath) > MAX_PATH_BYTES) {
      throw new Error(`the path ${entry.shownPath} is too long for a socket on this system: use a shorter data_dir`);
    }
    // The reader gets errors from the state of the stream.
    const socket = addAbortSignal(signal, connect(entry.pinnedPath)).on('error', () => undefined);
    await once(socket, 'connect');
    socket.write(JSON.stringify(request));
    return socket;
  });
}
