import { goQuote } from '@steppe/values';
import { bytesFromText } from './bytes.js';

/** Quotes a string, but converts each byte that is not UTF-8 with a function of its own. */
export function quoteWithBytes(
  text: string,
  quote: (valid: string) => string,
  convert: (byte: string) => string,
): string {
  const parts = text.split(/(\p{Cs})/u);
  if (parts.length === 1) return quote(text);
  return `"${parts.map((part, n) => (n % 2 === 0 ? quote(part).slice(1, -1) : convert(part))).join('')}"`;
}

/** Go's `%q`. */
export const quoteText = (text: string): string =>
  quoteWithBytes(text, goQuote, (byte) => `\\x${bytesFromText(byte).toString('hex')}`);
