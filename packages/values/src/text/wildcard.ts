/**
 * Returns a matcher for a pattern in which `*` stands for any characters. A regular expression would backtrack, with
 * one more power of the text's length for each `*`.
 */
export function wildcardMatcher(pattern: string): (text: string) => boolean {
  const [first = '', ...middles] = pattern.split(/\*+/);
  const last = middles.pop();
  if (last === undefined) return (text) => text === pattern;
  return (text) => {
    if (!text.startsWith(first) || !text.endsWith(last)) return false;
    let at = first.length;
    for (const piece of middles) {
      const found = text.indexOf(piece, at);
      if (found === -1) return false;
      at = found + piece.length;
    }
    return at <= text.length - last.length;
  };
}
