import type { LogFields } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';

/** The log fields for what an extension has thrown. An error with a code is deliberate, and needs no stack. */
export function failureFields(error: unknown): LogFields {
  const { stack } = Object(error) as { readonly stack?: unknown };
  if (typeof stack !== 'string') return { error: errorMessage(error) };
  return isSteppeError(error) ? { error } : { error, stack };
}
