import { errorMessage, isSteppeError, type SteppeError } from '@steppe/values';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import { clientError, type ClientErrorDetail } from '../errors.js';

export type HookFailure = SteppeError<Extract<ClientErrorDetail, { readonly code: 'CLIENT_HOOK_FAILED' }>>;

/**
 * Creates the error of a hook that could not prepare its task.
 * @param event - tells users about the failure
 * @param effect - `retry`: the restart policy decides; `stop`: the task ends with the event `Not Restarting`; `fail`: it
 *   ends at once
 */
export const hookFailure = (event: UntimedEvent, effect: 'retry' | 'stop' | 'fail', cause?: unknown): HookFailure =>
  clientError({ code: 'CLIENT_HOOK_FAILED', event, effect }, event.displayMessage, cause) as HookFailure;

export const isHookFailure = (error: unknown): error is HookFailure => isSteppeError(error, 'CLIENT_HOOK_FAILED');

/** Returns the failure of the named hook for any error that it threw. */
export const asHookFailure = (name: string, error: unknown): HookFailure =>
  isHookFailure(error) ? error : hookFailure(TASK_EVENTS.hookFailed(name, errorMessage(error)), 'stop', error);
