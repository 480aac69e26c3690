import type { Quote } from './typed-line.js';

/** Shells that quote candidates themselves. Bash inserts them as they are. */
export type QuotingShell = 'zsh' | 'fish';

/** Characters that a terminal could interpret, or that could disguise the text. */
const INVISIBLE = /[\p{Cc}\p{Cf}\u2028\u2029]/u;
const SPECIAL = /[^\p{L}\p{N}_%+,./:=@-]/gu;

/**
 * Quotes a candidate so that the shell reads it literally and never executes part of it; `undefined` if
 * that is impossible.
 */
export function forShell(text: string, shell: QuotingShell | undefined, quote: Quote): string | undefined {
  if (INVISIBLE.test(text)) return undefined;
  if (shell !== undefined) return text;
  if (quote === "'") return text.includes("'") ? undefined : text;
  // Between double quotes, `!` cannot be protected from history expansion.
  if (quote === '"') return text.includes('!') ? undefined : text.replaceAll(/["$`\\]/g, String.raw`\$&`);
  return text.replaceAll(SPECIAL, String.raw`\$&`);
}
