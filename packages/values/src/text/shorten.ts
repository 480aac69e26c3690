/** Enough characters for users to recognise the string. */
const LIMIT = 100;

/** Truncates a long string with an ellipsis, for error messages. */
export const shorten = (text: string): string =>
  // Drops a trailing lone surrogate.
  text.length <= LIMIT ? text : `${text.slice(0, LIMIT).replace(/[\ud800-\udbff]$/, '')}…`;

/** Truncates every double-quoted string in a message. Escapes are as in JSON. */
export function shortenQuoted(message: string): string {
  if (message.length <= LIMIT) return message;
  const parts: string[] = [];
  let at = 0;
  for (;;) {
    const start = message.indexOf('"', at) + 1;
    const end = start === 0 ? -1 : endOfQuote(message, start);
    if (end === -1) return [...parts, message.slice(at)].join('');
    parts.push(message.slice(at, start), shorten(message.slice(start, end)), '"');
    at = end + 1;
  }
}

function endOfQuote(message: string, start: number): number {
  for (let at = start; at < message.length; at += 1) {
    if (message[at] === '\\') at += 1;
    else if (message[at] === '"') return at;
  }
  return -1;
}
