import type { StoreFailure } from '@steppe/extension/internal';

/** The name of the provider whose secrets come from the node's `SecretStore`. */
export const STORE_PROVIDER = 'vault';

/**
 * The text after `Template failed: `, in the form that Nomad has.
 * @param name - the name of the request, such as `vault.read(PATH)`
 */
export const finalText = (name: string, { kind, message }: StoreFailure): string =>
  kind === 'absent' ? `${name}: ${message}` : `${name}: ${name}: ${message}`;

/** Details to add to `Missing: NAME`. */
export const missingCause = ({ kind, summary }: StoreFailure): string | undefined =>
  kind === 'absent' ? undefined : summary;
