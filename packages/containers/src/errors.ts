import { isSteppeError, SteppeError } from '@steppe/values';

/** Error codes of this package. The drivers also throw the `DRIVER_…` errors of `@steppe/client`. */
export type ContainersErrorDetail =
  /** The engine cannot be reached, or the connection was lost before it responded. */
  | { readonly code: 'ENGINE_UNREACHABLE'; readonly endpoint: string }
  /** The engine did not respond in time. */
  | { readonly code: 'ENGINE_TIMEOUT'; readonly call: string }
  /** The engine responded with an error. Message: `Error response from daemon: <its message>`. */
  | { readonly code: 'ENGINE_REFUSED'; readonly status: number }
  /** The endpoint or its TLS files cannot be used. The message names them. */
  | { readonly code: 'ENGINE_ENDPOINT_INVALID'; readonly endpoint: string }
  /** An image could not be pulled or loaded. The message names it. */
  | { readonly code: 'IMAGE_UNAVAILABLE'; readonly image: string }
  /** A `plugin` block has an invalid setting. The message names it. */
  | { readonly code: 'PLUGIN_CONFIG_INVALID'; readonly plugin: string }
  /** The task cannot start on this node, and another attempt would fail as well. */
  | { readonly code: 'DRIVER_START_REFUSED' }
  /** A container could not be started; another attempt may succeed. */
  | { readonly code: 'DRIVER_START_FAILED'; readonly task: string }
  /** A task has an invalid setting. */
  | { readonly code: 'DRIVER_CONFIG_INVALID'; readonly driver: string }
  /** The signal is unknown. */
  | { readonly code: 'DRIVER_SIGNAL_INVALID'; readonly signal: string };

export type ContainersError = SteppeError<ContainersErrorDetail>;

export function containersError(detail: ContainersErrorDetail, message: string, cause?: unknown): ContainersError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}

/** An unrecoverable start error, whose cause the job's author can fix. */
export const startRefused = (message: string, cause?: unknown): ContainersError =>
  containersError({ code: 'DRIVER_START_REFUSED' }, message, cause);

/** HTTP status of the engine's error; 0 for other errors. */
export function engineStatus(error: unknown): number {
  if (!isSteppeError(error, 'ENGINE_REFUSED')) return 0;
  const { detail } = error;
  return 'status' in detail && typeof detail.status === 'number' ? detail.status : 0;
}

/** Whether the engine sent no response, so that it is unknown whether it has received the call. */
export const isUnanswered = (error: unknown): boolean =>
  isSteppeError(error, 'ENGINE_UNREACHABLE') || isSteppeError(error, 'ENGINE_TIMEOUT');
