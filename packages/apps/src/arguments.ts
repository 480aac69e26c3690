// This module checks the arguments of the public functions, because JavaScript callers can pass anything.
import type { ApiClient } from '@steppe/api';
import { appError } from './errors.js';
import type { Report, Session } from './events.js';
import type { AppState } from './record/app-state.js';

export const SESSION_OPTIONS = { onEvent: 'function', signal: 'object' } as const;

export function sessionOf(
  client: ApiClient,
  { namespace }: Pick<AppState, 'namespace'>,
  { onEvent, signal }: { readonly onEvent?: Report | undefined; readonly signal?: AbortSignal | undefined },
): Session {
  if (client.namespace !== namespace)
    throw appError(
      'APP_SETTING_INVALID',
      `The app is in the namespace "${namespace}", but the client has "${client.namespace}"`,
    );
  return { client, report: (event) => onEvent?.(event), signal };
}

/**
 * Checks that a value was returned by the public function `maker`, and gives it its full type. The public types hide
 * the members of such values.
 */
export function requireResultOf<Full>(value: unknown, member: keyof Full, maker: string): Full {
  if (!(member in Object(value))) throw new TypeError(`expected the result of ${maker}`);
  return value as Full;
}
