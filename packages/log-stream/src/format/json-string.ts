import { compareBytes } from '@steppe/values';

/** Unlike Go, includes the controls beyond C0, because JSON logs are read in terminals too. */
const TO_ESCAPE = /[<>&\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const LONE_SURROGATE = /\p{Cs}/u;
/** Printable ASCII without characters that need escaping, which covers nearly all logged text. */
const AS_IT_IS = /^[ !#-%'-;=?-[\]-~]*$/;
const IS_AS_IT_IS = Uint8Array.from({ length: 128 }, (_, code) => Number(AS_IT_IS.test(String.fromCharCode(code))));
/** Below this length, a loop takes less time than the call of a regular expression. */
const SHORT = 16;

/** Quotes a JSON string like Go: safe inside HTML, with invalid Unicode replaced. */
export function quoteJson(text: string): string {
  if (text.length < SHORT ? isAsItIs(text) : AS_IT_IS.test(text)) return `"${text}"`;
  if (LONE_SURROGATE.test(text)) {
    return `"${text
      .split(LONE_SURROGATE)
      .map((part) => quoteJson(part).slice(1, -1))
      .join('\\ufffd')}"`;
  }
  return JSON.stringify(text).replace(
    TO_ESCAPE,
    (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
  );
}

function isAsItIs(text: string): boolean {
  for (let at = 0; at < text.length; at += 1) if (IS_AS_IT_IS[text.charCodeAt(at)] !== 1) return false;
  return true;
}

/** Sorts keys by their UTF-8 bytes, in place. */
export const sortBytewise = (keys: string[]): string[] => keys.sort(compareBytes);
