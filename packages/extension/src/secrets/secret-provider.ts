import { token } from '@steppe/runtime/di';
import type { TaskCall } from './task-call.js';

/** What a job asks for. Jobs are untrusted, and so are these values. */
export interface SecretRequest {
  readonly path: string;
  /** The `env` block of a `secret` block, or the `key=value` arguments of `secretFrom`. */
  readonly parameters: Readonly<Record<string, string>>;
}

export interface ProvidedSecret {
  readonly values: Readonly<Record<string, string>>;
  /** Milliseconds after which the secret is read again, at least 1,000. Default: never. */
  readonly ttlMs?: number | undefined;
}

/**
 * Contribution point: a source of secrets for `secret` blocks and the template function `secretFrom`. Providers run on
 * client agents. Any job can ask for any path, so a provider must authorize the call. The key is the name.
 */
export interface SecretProvider {
  /** Letters, digits, `-` and `_`. */
  readonly name: string;
  /** Value of the node attribute `plugins.secrets.<name>.version`; default `1.0.0`. */
  readonly version?: string;
  /**
   * A failed read is retried. The message of the error becomes a task event, so it must not contain secrets.
   * @returns `undefined` if there is no such secret
   */
  read(request: SecretRequest, call: TaskCall): ProvidedSecret | undefined | Promise<ProvidedSecret | undefined>;
}
export const SecretProvider = token<SecretProvider>('@steppe/extension/SecretProvider');
