import { SteppeError } from '@steppe/values';

/** Error codes of the work pool. */
type WorkPoolErrorDetail =
  | { readonly code: 'WORK_OPTION_INVALID'; readonly option: string }
  | { readonly code: 'WORK_POOL_FULL'; readonly maxPending: number }
  | { readonly code: 'WORK_POOL_CLOSED' }
  | { readonly code: 'WORK_TIMED_OUT'; readonly timeoutMs: number };

type WorkPoolError = SteppeError<WorkPoolErrorDetail>;

export const optionInvalid = (option: string, problem: string): WorkPoolError =>
  new SteppeError({ code: 'WORK_OPTION_INVALID', option }, `option "${option}" ${problem}`);

export const poolFull = (maxPending: number): WorkPoolError =>
  new SteppeError({ code: 'WORK_POOL_FULL', maxPending }, `the pool is full: maxPending is ${maxPending}`);

export const poolClosed = (): WorkPoolError => new SteppeError({ code: 'WORK_POOL_CLOSED' }, 'the pool is closed');

export const timedOut = (timeoutMs: number): WorkPoolError =>
  new SteppeError({ code: 'WORK_TIMED_OUT', timeoutMs }, `the attempt timed out after ${Math.round(timeoutMs)} ms`);
