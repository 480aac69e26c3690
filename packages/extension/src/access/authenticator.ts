import type { Contribution } from '@steppe/runtime';
import { token } from '@steppe/runtime/di';

/** The holder of a token. It has the rights of a client token with these policies and roles. */
export interface Principal {
  /** Identifies the holder in the audit log, such as an email address. */
  readonly name: string;
  /** Names of ACL policies; those that do not exist grant nothing. */
  readonly policies?: readonly string[] | undefined;
  /** Names of ACL roles; those that do not exist grant nothing. */
  readonly roles?: readonly string[] | undefined;
  /** Unix milliseconds. Streams and blocking queries end then. */
  readonly expiresAtMs?: number | undefined;
}

/** `undefined` leaves the token to the next authenticator. The caller sees the reason of a refusal. */
export type Authentication = Principal | { readonly refuse: string } | undefined;

/**
 * Contribution point: verifies tokens that Steppe has not issued. Authenticators run on servers, in order, until one
 * returns a result. If one throws, times out or returns something else, the token is refused. The key is the name.
 */
export interface Authenticator extends Contribution {
  /** Letters, digits, `-` and `_`. The accessor ID of a principal is `<name>:<name of the principal>`. */
  readonly name: string;
  /** @param options - `signal` is aborted after four seconds */
  authenticate(token: string, options: { readonly signal: AbortSignal }): Authentication | Promise<Authentication>;
}
export const Authenticator = token<Authenticator>('@steppe/extension/Authenticator');
