import { errorMessage } from '@steppe/values';
import { ClientError, ResponseBodyError, WWWAuthenticateChallengeError } from 'openid-client';
import { quoted } from '../errors.js';

/** Long enough to be a credential in any encoding. */
const OPAQUE_TEXT = /[\w+/=%.~-]{32,}/g;
/** Replacing shorter ones would only garble the text. */
const MIN_SECRET_LENGTH = 4;

/**
 * Describes an error of `openid-client`. Its causes hold tokens, so only their messages are used.
 * @param secrets - removed from the texts of the provider, which may repeat a request
 */
export function describeFailure(error: unknown, secrets: readonly string[]): string {
  const refusal = (status: number, ...parts: readonly unknown[]): string => {
    const said = parts.filter((part) => typeof part === 'string').join(': ');
    const reason = said === '' ? '' : `: ${quoted(redact(said, secrets))}`;
    return `the provider responded with the status ${status}${reason}`;
  };
  // For example, an access token that cannot be a header.
  if (error instanceof TypeError) return redact(error.message, secrets);
  if (error instanceof ResponseBodyError) return refusal(error.status, error.error, error.error_description);
  if (error instanceof WWWAuthenticateChallengeError) {
    const { parameters } = error.cause[0] ?? {};
    return refusal(error.status, parameters?.error, parameters?.error_description);
  }
  if (!(error instanceof ClientError)) return errorMessage(error);
  const { cause, message } = error;
  if (cause instanceof Response) return cause.status === 200 ? 'the response is not JSON' : refusal(cause.status);
  return cause instanceof Error ? cause.message : message;
}

const formEncoded = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1);

const redact = (text: string, secrets: readonly string[]): string =>
  secrets
    .flatMap((secret) => (secret.length < MIN_SECRET_LENGTH ? [] : [secret, formEncoded(secret)]))
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text)
    .replace(OPAQUE_TEXT, '***');

/** Whether a token endpoint may have refused the way in which the client authenticated, rather than the code. */
export function isClientRefused(error: unknown): boolean {
  if (error instanceof ResponseBodyError) return error.error !== 'invalid_grant';
  if (error instanceof WWWAuthenticateChallengeError) return true;
  return (
    error instanceof ClientError && error.cause instanceof Response && [400, 401, 403].includes(error.cause.status)
  );
}
