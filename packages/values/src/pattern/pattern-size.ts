/** One element of a pattern: a quoted literal, a class, an escape, flags, a repetition or a single character. */
const TOKEN =
  /\\Q.*?(?:\\E|$)|\\(?:[pPx]\{[^}]*\}?|.?)|\[\^?\]?(?:\[:\^?\w+:\]|\\.?|[^\]\\])*\]?|\(\?[\w-]+\)|\{(\d+)(?:,(\d*))?\}|./gsu;

const UNICODE_CLASS = /\\p/gi;
/** Estimated number of steps for a Unicode class with hundreds of ranges. */
const UNICODE_CLASS_SIZE = 30;

const IGNORES_CASE = /\(\?[a-zU]*i/;
/** The upper end of a range, if it is beyond Latin-1. */
const RANGE_END = /-(?:\\x\{([\da-fA-F]+)\}|([\u{100}-\u{10ffff}]))/gu;
/** Case folding visits each character of a range, up to the last cased one. */
const LAST_WITH_CASE = 0x1e943;
const CHARACTERS_PER_STEP = 100;

/**
 * Estimates the number of steps in a pattern after its repetitions have been expanded: `(ab){3}` becomes `ababab`.
 * Tends to overestimate. Called before compiling, because a short pattern can result in a huge program.
 */
export function patternSize(expression: string): number {
  const outer: number[] = [];
  let size = 0;
  /** Size of the last element, to which a repetition would apply. */
  let last = 0;
  for (const [token, min, max] of expression.matchAll(TOKEN)) {
    if (min !== undefined) {
      const repeated = last * Math.max(Number(min), Number(max ?? 0));
      size += repeated;
      last += repeated;
    } else if (token.startsWith('(?') || token === '\\Q\\E') {
      // Flags and empty quoted literals are not elements: a repetition after them applies to the preceding element.
    } else if (token === '(') {
      outer.push(size);
      size = 0;
    } else if (token === ')') {
      // A capture group records its start and its end.
      last = size + 2;
      size = (outer.pop() ?? 0) + last;
    } else {
      last = token.startsWith('\\Q') ? token.length : 1;
      size += last;
    }
  }
  const classes = expression.match(UNICODE_CLASS)?.length ?? 0;
  return outer.reduce((sum, open) => sum + open, size + classes * UNICODE_CLASS_SIZE + foldingSize(expression));
}

function foldingSize(expression: string): number {
  if (!IGNORES_CASE.test(expression)) return 0;
  let characters = 0;
  for (const [, hex, character] of expression.matchAll(RANGE_END)) {
    characters += Math.min(character?.codePointAt(0) ?? Number.parseInt(hex ?? '0', 16), LAST_WITH_CASE);
  }
  return Math.floor(characters / CHARACTERS_PER_STEP);
}
