import { errorMessage } from '@steppe/values';

const MAX_LENGTH = 500;
/** A run of this many characters of a secret counts as a quotation. Errors often quote only a part of their input. */
const QUOTE_LENGTH = 10;
/** Shorter values occur in any text. */
const MIN_LENGTH = 4;

/** Shortens the text of a contribution to one line, and redacts what it quotes of the secrets. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  const head = text.slice(0, MAX_LENGTH + QUOTE_LENGTH);
  const isQuoted = new Uint8Array(head.length);
  for (const secret of secrets.filter(({ length }) => length >= MIN_LENGTH)) {
    const length = Math.min(QUOTE_LENGTH, secret.length);
    for (let at = 0; at + length <= head.length; at += 1) {
      if (secret.includes(head.slice(at, at + length))) isQuoted.fill(1, at, at + length);
    }
  }
  let clean = '';
  for (let at = 0; at < Math.min(head.length, MAX_LENGTH); at += 1) {
    if (isQuoted[at] === 0) clean += head.charAt(at);
    else if (isQuoted[at - 1] !== 1) clean += '[redacted]';
  }
  return clean.replace(/\p{Cc}+/gu, ' ');
}

/** The message of an error that a contribution threw, for logs and events. */
export function describeFailure(error: unknown, secrets: readonly string[]): string {
  // A parser quotes its input, which may be a secret that the agent has never seen.
  if ((error as Partial<Error> | null | undefined)?.name === 'SyntaxError') return 'SyntaxError';
  return withoutSecrets(errorMessage(error), secrets);
}
