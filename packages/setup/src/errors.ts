import { isSteppeError, SteppeError } from '@steppe/values';

/** Something that keeps a machine from being set up. */
export interface Problem {
  readonly cause: string;
  readonly remedy: string;
}

/** Error codes of this package. */
export type SetupErrorDetail =
  /** The checks have found problems, and nothing has been changed. */
  | { readonly code: 'SETUP_REFUSED'; readonly problems: readonly Problem[] }
  /** A step has failed. Repeating the command continues there. */
  | { readonly code: 'SETUP_FAILED' }
  /** The saved connection exists, but cannot be used. */
  | { readonly code: 'SAVED_CONNECTION_INVALID'; readonly file: string };

export const listProblems = (problems: readonly Problem[]): string =>
  problems.map(({ cause, remedy }) => `\n  * ${cause}\n    ${remedy}`).join('\n');

export function refusal(...problems: readonly Problem[]): SteppeError<SetupErrorDetail> {
  const count = problems.length === 1 ? 'this problem' : `these ${problems.length} problems`;
  return new SteppeError(
    { code: 'SETUP_REFUSED', problems },
    `Nothing was changed, because of ${count}:\n${listProblems(problems)}`,
  );
}

/** @throws SETUP_REFUSED unless the list is empty */
export function refuseIfAny(problems: readonly Problem[]): void {
  if (problems.length > 0) throw refusal(...problems);
}

/** The problems of a refusal, so that they can be reported with others. @throws any other error */
export function problemsOf(error: unknown): readonly Problem[] {
  if (!isSteppeError(error, 'SETUP_REFUSED')) throw error;
  return (error.detail as SetupErrorDetail & { code: 'SETUP_REFUSED' }).problems;
}

export const failure = (message: string): SteppeError<SetupErrorDetail> =>
  new SteppeError({ code: 'SETUP_FAILED' }, message);

/** The code of a system error, such as `ENOENT`. */
export const systemCode = (error: unknown): string | undefined => (error as NodeJS.ErrnoException | undefined)?.code;
