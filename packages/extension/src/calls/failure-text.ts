import { redactUrlCredentials } from '@steppe/domain';
import { errorMessage } from '@steppe/values';

/** Describes what an extension threw. Includes the cause, because `fetch` gives its reason only there. */
export function failureText(error: unknown): string {
  const text = errorMessage(error);
  const cause = error instanceof Object && 'cause' in error && error.cause ? errorMessage(error.cause) : '';
  return redactUrlCredentials(text.includes(cause) ? text : `${text}: ${cause}`);
}
