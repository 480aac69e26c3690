import { isSecretName, redactUrlCredentials } from '@steppe/domain';
import { REDACTED } from '@steppe/values/internal';

/** Further query parameters that carry credentials, as in signed URLs. */
const ACCESS = /^(?:sshkey|sig|.*signature)$/i;

/** Servers keep 16 KiB of an event's message, which must hold both the source and the problem. */
const MAX_LENGTH = 6_000;

/** Redacts passwords, tokens and keys in the URLs within a string, and truncates it if it is very long. */
export function withoutSecrets(text: string): string {
  // Redaction comes first, because a password is recognised only by the `@` after it.
  const clean = redact(text);
  return clean.length > MAX_LENGTH ? `${clean.slice(0, MAX_LENGTH)}…` : clean;
}

const redact = (text: string): string =>
  redactUrlCredentials(text).replace(/([?&])([^\s?&=#"]+)=([^\s&#"]+)/g, (whole, before: string, name: string) =>
    isSecretName(name) || ACCESS.test(name) ? `${before}${name}=${REDACTED}` : whole,
  );
