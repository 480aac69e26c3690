import { similarWord } from '@steppe/values/browser/internal';

/** `unknown capability "aprove"; did you mean "approve"?`, or the list of known words if none is similar. */
export function unknownWord(what: string, word: unknown, known: readonly string[]): string {
  const similar = typeof word === 'string' ? similarWord(word, known) : undefined;
  const hint = similar === undefined ? `expected one of: ${known.join(', ')}` : `did you mean "${similar}"?`;
  return `unknown ${what} ${typeof word === 'string' ? JSON.stringify(word) : String(word)}; ${hint}`;
}
