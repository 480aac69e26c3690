// Estimates what a regular expression in Go's syntax costs Traefik, without compiling it.

/** The largest allowed size. The time to match a text is proportional to its length times the size of the expression. */
export const MAX_REGEXP_SIZE = 2_000;
const UNICODE_CLASS_SIZE = 25;
/** A character class is one instruction, but each of its members takes time to parse. */
const CLASS_MEMBER_SIZE = 1 / 16;
/** The instructions that open and close a group. */
const GROUP_SIZE = 2;

const REPETITION = /\{(\d{1,4})(?:,(\d{0,4}))?\}/y;
const QUOTED = /\\Q(?:(?!\\E)[^]){1,2000}\\E/y;
/** Go cannot compile lookarounds and backreferences. An empty or unclosed `\Q` would hide what is repeated or anchored. */
const UNSUPPORTED = /\(\?<?[=!]|\\[1-9Q]/y;
const FLAGS = /\(\?[imsU-]{0,9}\)/y;
const NAMED_CLASS = /\[:\^?[a-z]{1,6}:\]/y;
const UNICODE_CLASS = /\\[pP](?:\{[\w^]{1,40}\}|\w)/y;
/** The first alternative keeps the braces of `\x{41}` from being read as a repetition. */
const CHARACTER = /\\x\{\w{1,40}\}|\\?[^]/y;

interface RegexpShape {
  /** An upper bound on the instructions to which Go compiles the expression; `Infinity` if none is known. */
  readonly size: number;
  readonly hasCaptures: boolean;
  /** Whether the expression has a `|` outside of all groups. */
  readonly hasAlternatives: boolean;
}

const UNBOUNDED: RegexpShape = { size: Infinity, hasCaptures: true, hasAlternatives: true };

/** Measures an expression. With nested repetitions, a few characters can stand for a million instructions. */
export function measureRegexp(text: string): RegexpShape {
  // Go folds the case of a range one character at a time, which is slow for the large ranges beyond ASCII.
  const ignoresCase = /\(\?[msU]{0,3}i|\(\?[imsU]{4}/.test(text);
  if (ignoresCase && /[^ -~]|\\x\{/.test(text)) return UNBOUNDED;
  return new RegexpScanner(text).measure();
}

class RegexpScanner {
  readonly #text: string;
  #position = 0;
  /** The size of the innermost open group so far. */
  #size = 0;
  /** The size of the last element, to which a following repetition applies. */
  #lastSize = 0;
  /** The sizes that the enclosing groups had when their inner groups were opened. */
  readonly #outerSizes: number[] = [];
  #hasCaptures = false;
  #hasAlternatives = false;

  constructor(text: string) {
    this.#text = text;
  }

  measure(): RegexpShape {
    while (this.#position < this.#text.length && this.#size < Infinity) {
      const quoted = this.#take(QUOTED);
      if (quoted !== null) {
        this.#size += quoted[0].length;
        this.#lastSize = 1;
      } else if (this.#take(UNSUPPORTED) === null) this.#scanElement();
      else return UNBOUNDED;
    }
    if (this.#outerSizes.length > 0) return UNBOUNDED;
    return { size: this.#size, hasCaptures: this.#hasCaptures, hasAlternatives: this.#hasAlternatives };
  }

  #scanElement(): void {
    const character = this.#text.charAt(this.#position);
    const repetition = this.#take(REPETITION);
    if (repetition !== null) this.#repeatLast(Math.max(Number(repetition[1]), Number(repetition[2] ?? 0), 1));
    else if (this.#take(FLAGS) !== null) this.#size += 1;
    else if (character === '(') this.#openGroup();
    else if (character === ')') this.#closeGroup();
    else if ('*+?'.includes(character)) {
      this.#position += 1;
      this.#repeatLast(1);
    } else {
      this.#hasAlternatives ||= character === '|' && this.#outerSizes.length === 0;
      this.#lastSize = character === '[' ? this.#takeClass() : this.#takeCharacter(1);
      this.#size += this.#lastSize;
    }
  }

  /** Go copies the last element for each repetition, and adds a branch to each copy. */
  #repeatLast(copies: number): void {
    const repeated = (this.#lastSize + 1) * copies;
    this.#size += repeated - this.#lastSize;
    this.#lastSize = repeated;
  }

  #openGroup(): void {
    this.#hasCaptures ||= /^\((?:[^?]|\?[P<])/.test(this.#text.slice(this.#position, this.#position + 3));
    this.#position += 1;
    this.#outerSizes.push(this.#size);
    this.#size = 0;
    this.#lastSize = 0;
  }

  #closeGroup(): void {
    this.#position += 1;
    this.#lastSize = this.#size + GROUP_SIZE;
    this.#size = (this.#outerSizes.pop() ?? Infinity) + this.#lastSize;
  }

  /** @returns the size of the class, or `Infinity` if it is not closed */
  #takeClass(): number {
    const text = this.#text;
    let size = 0;
    this.#position += text[this.#position + 1] === '^' ? 2 : 1;
    // The first member may be a `]`.
    do size += this.#take(NAMED_CLASS) === null ? this.#takeCharacter(CLASS_MEMBER_SIZE) : 1;
    while (this.#position < text.length && text[this.#position] !== ']');
    const isClosed = this.#position < text.length;
    this.#position += 1;
    return isClosed ? Math.ceil(size) : Infinity;
  }

  /** @returns `plainSize`, unless the character is a Unicode class such as `\pL` */
  #takeCharacter(plainSize: number): number {
    if (this.#take(UNICODE_CLASS) !== null) return UNICODE_CLASS_SIZE;
    this.#take(CHARACTER);
    return plainSize;
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#text);
    this.#position += match?.[0].length ?? 0;
    return match;
  }
}

/** What each unit of an expression's size adds to `Load.cost`. Go may copy a Unicode class for each instruction. */
export const sizeCostOf = (text: string): number => (/\\[pP]/.test(text) ? 8 : 2);

/** The largest factor by which replacing every match can multiply the length of a path or a URL. */
export function replacementGrowth(regexp: string, replacement: string): number {
  const references = replacement.split('$').length - 1;
  const isAnchored = /^(?:\(\?i\))?\^(?![*?{]|\(\?[imsU-]{0,9}\))/.test(regexp);
  const reachesEnd = /(?<!\\)(?:\$|\.[*+]|\(\.[*+]\))$/.test(regexp) && !/\(\?[ims]{0,3}U/.test(regexp);
  const { hasAlternatives } = measureRegexp(regexp);
  const matchesOnce = !hasAlternatives && (isAnchored || reachesEnd);
  if (matchesOnce) return Math.max(1, references);
  // Each match is at least as long as the literal text with which the expression begins.
  const shortest = hasAlternatives ? 0 : (/^[\w/:-]+(?![*?{]|\(\?[imsU-]{0,9}\))/.exec(regexp)?.[0].length ?? 0);
  return Math.max(1, references + Math.ceil(replacement.length / Math.max(1, shortest)));
}
