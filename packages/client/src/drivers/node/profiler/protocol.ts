// The protocol between an agent and the preload of a task: one request for each connection, and lines of JSON in reply.
// Tasks outlive upgrades of the agent, so it can only be extended.
import type { TaskProfileRequest } from '../../task-driver.js';

/** Name of the socket in the task's `secrets` directory. */
export const PROFILER_SOCKET = '.profiler.sock';

export interface CaptureRequest extends Pick<TaskProfileRequest, 'kind' | 'durationMs' | 'interval'> {
  /** Memory that the task's processes can still take; missing without a limit. */
  readonly spareBytes?: number | undefined;
}

export type ProfilerRequest = CaptureRequest | { readonly kind: 'usage' };

/** A line of the reply to a capture. The last one is `end` or `error`. */
export type CaptureRecord =
  /** The number of other Node.js processes in the task. The agent adds it. */
  | { readonly type: 'others'; readonly count: number }
  /** V8's call tree for a slice of the time. */
  | { readonly type: 'cpu'; readonly nodes: readonly object[] }
  | { readonly type: 'heap'; readonly profile: object; readonly interval: number }
  /** The next part of a script's source map, whose sources are relative to `url`. */
  | { readonly type: 'map'; readonly script: string; readonly url: string; readonly base64: string }
  /** `root` is the task's directory as the task sees it. */
  | { readonly type: 'end'; readonly durationMs: number; readonly root: string }
  | { readonly type: 'error'; readonly message: string };
