/** Unlike Go, includes the controls beyond C0, because JSON logs are read in terminals too. */
const TO_ESCAPE = /[<>&\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const LONE_SURROGATE = /\p{Cs}/u;
/** A run of characters that need no escaping, and are not surrogates. */
const PLAIN = /[ !#-%'-;=?-[\]-~\xa0-\u061b\u061d-\u200d\u2010-\u2027\u202f-\u2065\u206a-\ud7ff\ue000-\uffff]*/y;
/** Below this length, a loop takes less time than the call of a regular expression. */
const SHORT = 20;
/** Beyond this number, a string of many pieces would cost more than it saves. */
const MAX_PIECES = 8;
const ASCII = Array.from({ length: 128 }, (_, code) => escapeAny(String.fromCharCode(code)));
const IS_PLAIN = Uint8Array.from(ASCII, ({ length }) => Number(length === 1));

/** Quotes a JSON string like Go: safe inside HTML, with invalid Unicode replaced. */
export const quoteJson = (text: string): string => `"${escapeJson(text)}"`;

/** The same without the quotes. */
export function escapeJson(text: string): string {
  const at = skipPlain(text, 0);
  return at === text.length ? text : escapeFrom(text, at);
}

function skipPlain(text: string, from: number): number {
  const { length } = text;
  if (length - from < SHORT) {
    for (let at = from; ; at += 1) {
      if (at === length) return at;
      const code = text.charCodeAt(at);
      if (code >= 128) break;
      if (IS_PLAIN[code] === 0) return at;
    }
  }
  PLAIN.lastIndex = from;
  PLAIN.test(text);
  return PLAIN.lastIndex;
}

function escapeFrom(text: string, first: number): string {
  let escaped = '';
  let from = 0;
  for (let at = first, pieces = 0; at < text.length; at = skipPlain(text, at + 1)) {
    const code = text.codePointAt(at) as number;
    if (code > 0xffff) at += 1;
    else if (code >= 128 || (pieces += 1) > MAX_PIECES) return escaped + escapeAny(text.slice(from));
    else {
      escaped += text.slice(from, at) + (ASCII[code] as string);
      from = at + 1;
    }
  }
  return escaped + text.slice(from);
}

/** Defines the escapes. The functions above only take less time for most texts. */
export function escapeAny(text: string): string {
  if (LONE_SURROGATE.test(text)) return text.split(LONE_SURROGATE).map(escapeAny).join('\\ufffd');
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(TO_ESCAPE, (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`);
}
