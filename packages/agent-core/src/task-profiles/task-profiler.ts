import type { HostedTask } from '@steppe/client';
import type { Allocation } from '@steppe/domain';
import type { ProfileResult, StackFormat } from '@steppe/profiling';
import { describeFormat } from '@steppe/profiling/internal';
import { programFile, type Clock } from '@steppe/runtime';
import { abortable, AbortScope, captureProgram, FairQuota } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Readable } from 'node:stream';
import { agentError } from '../routes/errors.js';
import { EXIT_REFUSED, SAMPLING_INTERVALS, type TaskProfileKind } from './conversion.js';

interface TaskCapture {
  readonly kind: TaskProfileKind;
  readonly format: StackFormat;
  readonly seconds: number;
  readonly signal: AbortSignal;
}

const MAX_CAPTURES = 4;
/** Time beyond the duration for the task to answer, and for the conversion. */
const GRACE_SECONDS = 60;
const CONVERTER_HEAP_MB = 384;
const MAX_PROFILE_BYTES = 64 * 1_024 * 1_024;
const MAX_REASON_LENGTH = 4_096;

/** Takes profiles of the tasks of this node. The agent only passes their replies on to a converter process. */
export class TaskProfiler {
  readonly #clock: Clock;
  readonly #quota = new FairQuota({ total: MAX_CAPTURES });
  readonly #busy = new Set<string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @throws TASK_PROFILE_RUNNING, TASK_PROFILE_FAILED */
  async capture(
    { id, namespace }: Pick<Allocation, 'id' | 'namespace'>,
    task: HostedTask,
    capture: TaskCapture,
  ): Promise<ProfileResult> {
    const { kind, format, seconds } = capture;
    const { name, driver } = task.definition;
    if (task.state.state !== 'running') throw agentError('TASK_PROFILE_FAILED', name, 'it is not running');
    if (task.profile === undefined) {
      throw agentError('TASK_PROFILE_FAILED', name, `profiles need the driver "node", but it has "${driver}"`);
    }
    const key = `${id}/${name}`;
    if (this.#busy.has(key)) throw agentError('TASK_PROFILE_RUNNING', name);
    this.#busy.add(key);
    const scope = new AbortScope({
      clock: this.#clock,
      timeoutMs: (seconds + GRACE_SECONDS) * 1_000,
      reason: () => new Error(`no result after ${seconds + GRACE_SECONDS} seconds; its event loop may be blocked`),
      signals: [capture.signal],
    });
    const share = this.#quota.open(namespace, () =>
      scope.abort(new Error(`the node takes at most ${MAX_CAPTURES} profiles at once, and a newer one took its place`)),
    );
    const { signal } = scope;
    try {
      const request = { kind, durationMs: seconds * 1_000, interval: SAMPLING_INTERVALS[kind], signal };
      const reply = await abortable(task.profile(request), signal);
      share.resize(1);
      return { bytes: await convert(reply, { ...capture, signal }), ...describeFormat(format, kind) };
    } catch (error) {
      capture.signal.throwIfAborted();
      throw agentError('TASK_PROFILE_FAILED', name, errorMessage(signal.aborted ? signal.reason : error));
    } finally {
      // Closes the connection, and kills the converter.
      scope.abort();
      share.release();
      this.#busy.delete(key);
    }
  }
}

async function convert(reply: Readable, { kind, format, signal }: TaskCapture): Promise<Buffer> {
  const program = programFile({ packageName: '@steppe/agent-core', name: 'profile-converter', from: import.meta.url });
  const args = [`--max-old-space-size=${CONVERTER_HEAP_MB}`, program, kind, format];
  const {
    stdout,
    stderr,
    code,
    signal: killedBy,
  } = await captureProgram(process.execPath, args, {
    argv0: 'steppe-profile-converter',
    env: {},
    input: reply,
    maxOutputBytes: MAX_PROFILE_BYTES,
    timeoutMs: Number.POSITIVE_INFINITY,
    signal,
  });
  if (code === 0) return stdout;
  if (code === EXIT_REFUSED) throw new Error(stderr.slice(0, MAX_REASON_LENGTH));
  const status = killedBy ?? `exit code ${code}`;
  throw new Error(`the converter ended with ${status}; the capture may be too large for ${CONVERTER_HEAP_MB} MiB`);
}
