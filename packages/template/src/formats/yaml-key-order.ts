import type { GoKey } from '../values/go-value.js';

/** Natural order of YAML keys: `a2` before `a10`, letters after digits. */
export function compareYamlKeys(a: GoKey, b: GoKey): number {
  if (typeof a === 'string' && typeof b === 'string') return compareTexts(a, b);
  if (typeof a === 'string' || typeof b === 'string') return typeof a === 'string' ? 1 : -1;
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  const difference = Number(a) - Number(b);
  return difference === 0 ? KINDS.indexOf(typeof a) - KINDS.indexOf(typeof b) : difference;
}

/** Order of equal numbers. */
const KINDS: readonly string[] = ['boolean', 'bigint', 'number'];

const LETTER = /^\p{L}/u;
const isDigit = (char: string | undefined): boolean => char !== undefined && char >= '0' && char <= '9';

function compareTexts(a: string, b: string): number {
  const at = firstDifference(a, b);
  if (at === a.length || at === b.length) return a.length - b.length;
  const [left, right] = [String.fromCodePoint(a.codePointAt(at) ?? 0), String.fromCodePoint(b.codePointAt(at) ?? 0)];
  const [isLeftLetter, isRightLetter] = [LETTER.test(left), LETTER.test(right)];
  if (isLeftLetter !== isRightLetter) return isLeftLetter ? 1 : -1;
  if (!isLeftLetter) {
    const order = compareNumbers(a, b, at);
    if (order !== 0) return order;
  }
  return (left.codePointAt(0) ?? 0) - (right.codePointAt(0) ?? 0);
}

function firstDifference(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at += 1;
  // Do not split a surrogate pair.
  return at > 0 && (a.codePointAt(at - 1) ?? 0) > 0xffff ? at - 1 : at;
}

/** Compares the numbers around the position where two strings differ. */
function compareNumbers(a: string, b: string, at: number): number {
  let start = at;
  while (isDigit(a[start - 1])) start -= 1;
  // Zeros only count after another digit.
  const isInside = /[1-9]/.test(a.slice(start, at));
  const digits = (text: string): string => /^\d*/.exec(text.slice(at))?.[0] ?? '';
  const [left, right] = [digits(a), digits(b)];
  const [x, y] = isInside ? [left, right] : [left.replace(/^0+/, ''), right.replace(/^0+/, '')];
  if (x !== y) return x.length === y.length ? (x < y ? -1 : 1) : x.length - y.length;
  return left.length - right.length;
}
