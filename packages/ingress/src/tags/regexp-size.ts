/** The time for matching a text is its length times this size. */
export const MAX_REGEXP_SIZE = 2_000;
const UNICODE_CLASS_SIZE = 25;
/** A class is one instruction, but takes time to read. */
const CLASS_MEMBER_SIZE = 1 / 16;
const REPETITION = /\{(\d{1,4})(?:,(\d{0,4}))?\}/y;
const QUOTED = /\\Q(?:(?!\\E)[^]){1,2000}\\E/y;
/** Go cannot compile the first three. A quotation that is empty or has no end would hide what is repeated or anchored. */
const UNSUPPORTED = /\(\?<?[=!]|\\[1-9Q]/y;
const NAMED_CLASS = /\[:\^?[a-z]{1,6}:\]/y;

interface RegexpShape {
  /** An upper bound of the instructions to which Go compiles it; `Infinity` if there is none. */
  readonly size: number;
  readonly hasCaptures: boolean;
  /** Whether it has a `|` outside of all groups. */
  readonly hasAlternatives: boolean;
}

/** Measures a regular expression in the syntax of Go, where a few characters can stand for a million instructions. */
export function measureRegexp(text: string): RegexpShape {
  const unbounded = { size: Infinity, hasCaptures: true, hasAlternatives: true };
  // Go folds the case of a range character by character.
  if (/\(\?[msU]{0,3}i|\(\?[imsU]{4}/.test(text) && /[^ -~]|\\x\{/.test(text)) return unbounded;
  const outer: number[] = [];
  let [size, last, at, hasCaptures, hasAlternatives] = [0, 0, 0, false, false];
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    at += match?.[0].length ?? 0;
    return match;
  };
  const takeCharacter = (plainSize: number): number => {
    if (take(/\\[pP](?:\{[\w^]{1,40}\}|\w)/y) !== null) return UNICODE_CLASS_SIZE;
    // The braces of `\x{41}` are no repetition.
    take(/\\x\{\w{1,40}\}|\\?[^]/y);
    return plainSize;
  };
  const takeClass = (): number => {
    let total = 0;
    at += text[at + 1] === '^' ? 2 : 1;
    do total += take(NAMED_CLASS) === null ? takeCharacter(CLASS_MEMBER_SIZE) : 1;
    while (at < text.length && text[at] !== ']');
    return at++ < text.length ? Math.ceil(total) : Infinity;
  };
  while (at < text.length && size < Infinity) {
    const quoted = take(QUOTED);
    if (quoted !== null) {
      [size, last] = [size + quoted[0].length, 1];
      continue;
    }
    if (take(UNSUPPORTED) !== null) return unbounded;
    const repetition = take(REPETITION);
    const character = text[at] ?? '';
    if (repetition !== null) {
      const repeated = (last + 1) * Math.max(Number(repetition[1]), Number(repetition[2] ?? 0), 1);
      [size, last] = [size - last + repeated, repeated];
    } else if (take(/\(\?[imsU-]{0,9}\)/y) !== null) size += 1;
    else if (character === '(') {
      hasCaptures ||= /^\((?:[^?]|\?[P<])/.test(text.slice(at, at + 3));
      outer.push(size);
      [size, last, at] = [0, 0, at + 1];
    } else if (character === ')') [size, last, at] = [(outer.pop() ?? Infinity) + size + 2, size + 2, at + 1];
    else if ('*+?'.includes(character)) [size, last, at] = [size + 1, last + 1, at + 1];
    else {
      hasAlternatives ||= character === '|' && outer.length === 0;
      last = character === '[' ? takeClass() : takeCharacter(1);
      size += last;
    }
  }
  return outer.length === 0 ? { size, hasCaptures, hasAlternatives } : unbounded;
}

/** What each unit of size adds to the cost of a `Load`. Go may copy a class of Unicode for each instruction. */
export const sizeCostOf = (text: string): number => (/\\[pP]/.test(text) ? 8 : 2);

/** The most by which replacing each match can multiply the length of a path or URL. */
export function replacementGrowth(regexp: string, replacement: string): number {
  const references = replacement.split('$').length - 1;
  const isAnchored = /^(?:\(\?i\))?\^(?![*?{]|\(\?[imsU-]{0,9}\))/.test(regexp);
  const reachesEnd = /(?<!\\)(?:\$|\.[*+]|\(\.[*+]\))$/.test(regexp) && !/\(\?[ims]{0,3}U/.test(regexp);
  const { hasAlternatives } = measureRegexp(regexp);
  if (!hasAlternatives && (isAnchored || reachesEnd)) return Math.max(1, references);
  // Each match is at least as long as the plain text with which the expression begins.
  const shortest = hasAlternatives ? 0 : (/^[\w/:-]+(?![*?{]|\(\?[imsU-]{0,9}\))/.exec(regexp)?.[0].length ?? 0);
  return Math.max(1, references + Math.ceil(replacement.length / Math.max(1, shortest)));
}
