import { bytesFromText } from './bytes.js';
import { formatExponent, formatFixed, formatGeneral } from './format-float.js';
import { formatValue, pointerSign, printValue, type FormatScalar } from './format-value.js';
import { GoInteger, GoObject, integerOf, typeName, type GoValue } from './go-value.js';
import { quoteText } from './quote-text.js';

/** Larger widths and precisions are errors in Go, too. */
const MAX_SIZE = 1_000_000;

/** One directive of a format, such as `%-5d`. */
interface Directive {
  readonly flags: ReadonlySet<string>;
  readonly width: number | undefined;
  readonly precision: number | undefined;
  readonly verb: string;
}

/** Formats like Go's `fmt.Sprintf`: errors in the format appear in the output. */
export function goPrintf(format: string, args: readonly GoValue[]): string {
  return new Formatter(format, args).run();
}

class Formatter {
  readonly #format: string;
  readonly #args: readonly GoValue[];
  /** Position in the format. */
  #at = 0;
  /** Index of the next argument. */
  #next = 0;
  /** Whether a directive used an explicit argument index, which permits unused arguments. */
  #isReordered = false;

  constructor(format: string, args: readonly GoValue[]) {
    this.#format = format;
    this.#args = args;
  }

  run(): string {
    const parts: string[] = [];
    for (;;) {
      const percent = this.#format.indexOf('%', this.#at);
      parts.push(this.#format.slice(this.#at, percent === -1 ? undefined : percent));
      if (percent === -1) break;
      this.#at = percent + 1;
      parts.push(this.#formatDirective());
    }
    if (!this.#isReordered && this.#next < this.#args.length) {
      const extra = this.#args.slice(this.#next).map(describe);
      parts.push(`%!(EXTRA ${extra.join(', ')})`);
    }
    return parts.join('');
  }

  #formatDirective(): string {
    const flags = new Set(this.#take(/[-+# 0]*/y));
    let isIndexValid = this.#chooseArgument();
    const width = this.#readSize(isIndexValid);
    if (width === 'bad') return '%!(BADWIDTH)';
    if (width !== undefined && width < 0) flags.add('-');
    let precision: number | undefined;
    if (this.#take(/\./y) !== '') {
      isIndexValid = this.#chooseArgument() && isIndexValid;
      const size = this.#readSize(isIndexValid) ?? 0;
      if (size === 'bad' || size < 0) return '%!(BADPREC)';
      precision = size;
    }
    isIndexValid = this.#chooseArgument() && isIndexValid;
    const verb = String.fromCodePoint(this.#format.codePointAt(this.#at) ?? 0);
    if (this.#at >= this.#format.length) return '%!(NOVERB)';
    this.#at += verb.length;
    if (verb === '%') return '%';
    if (!isIndexValid) return `%!${verb}(BADINDEX)`;
    if (this.#next >= this.#args.length) return `%!${verb}(MISSING)`;
    const value = this.#args[this.#next];
    this.#next += 1;
    return formatArgument(value, { flags, width: width === undefined ? undefined : Math.abs(width), precision, verb });
  }

  /** Reads an index such as `[2]`. @returns whether it is valid, or missing */
  #chooseArgument(): boolean {
    const index = this.#take(/\[[^\]]*\]/y);
    if (index === '') return true;
    this.#isReordered = true;
    const number = /^\[(\d+)\]$/.test(index) ? Number(index.slice(1, -1)) : 0;
    if (number < 1 || number > this.#args.length) return false;
    this.#next = number - 1;
    return true;
  }

  /** Reads a width or a precision, which may be an argument (`*`). */
  #readSize(isIndexValid: boolean): number | 'bad' | undefined {
    if (this.#take(/\*/y) === '') {
      const digits = this.#take(/\d*/y);
      if (digits === '') return undefined;
      return Number(digits) > MAX_SIZE ? 'bad' : Number(digits);
    }
    const size = isIndexValid ? integerOf(this.#args[this.#next]) : undefined;
    this.#next += 1;
    return size === undefined || size > MAX_SIZE || size < -MAX_SIZE ? 'bad' : Number(size);
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#format)?.[0] ?? '';
    this.#at += text.length;
    return text;
  }
}

function formatArgument(value: GoValue, directive: Directive): string {
  const { verb } = directive;
  if (verb === 'T') return pad(typeName(value), directive);
  if (value === undefined || value === null) return verb === 'v' ? pad('<nil>', directive) : `%!${verb}(<nil>)`;
  if (value instanceof GoObject && value.json instanceof GoInteger && verb === 'd')
    return formatOne(value.json, directive);
  if (verb !== 'v') return pointerSign(value) + formatValue(value, (item, type) => formatOne(item, directive, type));
  // With this verb, `+` and `#` choose a notation instead of adding signs and prefixes.
  const flag = (['#', '+'] as const).find((each) => directive.flags.has(each));
  const flags = new Set([...directive.flags].filter((each) => each !== '#' && each !== '+'));
  const scalar: FormatScalar = (item) => {
    if (flag === '#' && item instanceof GoInteger && item.type.startsWith('u'))
      return formatOne(item, { ...directive, verb: 'x' });
    return formatOne(item, { ...directive, flags, verb: flag === '#' && typeof item === 'string' ? 'q' : 'v' });
  };
  return pointerSign(value) + formatValue(value, scalar, flag);
}

function formatOne(
  value: string | boolean | number | bigint | GoInteger,
  directive: Directive,
  type: string = typeName(value),
): string {
  const text = formatScalar(value, directive);
  if (text !== undefined) return pad(text, directive);
  return `%!${directive.verb}(${type}=${formatOne(value, { ...directive, verb: 'v' })})`;
}

/** The value without padding; `undefined` if the verb does not fit its type. */
function formatScalar(value: string | boolean | number | bigint | GoInteger, directive: Directive): string | undefined {
  if (typeof value === 'string') return formatText(value, directive);
  if (typeof value === 'boolean') return /[tv]/.test(directive.verb) ? `${value}` : undefined;
  if (typeof value === 'number') return formatFloating(value, directive);
  if (!(value instanceof GoInteger)) return formatInteger(value, directive);
  const isFloat = value.isFloatToo && /[eEfFgG]/.test(directive.verb);
  return isFloat ? formatFloating(Number(value.value), directive) : formatInteger(value.value, directive);
}

function formatText(value: string, { flags, precision, verb }: Directive): string | undefined {
  const text = precision === undefined ? value : Array.from(value).slice(0, precision).join('');
  switch (verb) {
    case 's':
    case 'v':
      return text;
    case 'q':
      if (flags.has('#') && !/[`\ufeff\p{Cs}]|(?![\t\x80-\x9f])\p{Cc}/u.test(text)) return `\`${text}\``;
      return quote(text, flags);
    case 'x':
    case 'X': {
      const bytes = [...bytesFromText(value)].slice(0, precision).map((byte) => byte.toString(16).padStart(2, '0'));
      const prefix = flags.has('#') && bytes.length > 0 ? '0x' : '';
      const joined = flags.has(' ') ? bytes.map((byte) => prefix + byte).join(' ') : prefix + bytes.join('');
      return verb === 'X' ? joined.toUpperCase() : joined;
    }
    default:
      return undefined;
  }
}

const quote = (text: string, flags: ReadonlySet<string>): string =>
  flags.has('+') ? quoteText(text).replace(/\P{ASCII}/gu, escapeCharacter) : quoteText(text);

function escapeCharacter(character: string): string {
  const digits = (character.codePointAt(0) ?? 0).toString(16);
  return digits.length > 4 ? `\\U${digits.padStart(8, '0')}` : `\\u${digits.padStart(4, '0')}`;
}

const BASES: Readonly<Record<string, { readonly base: number; readonly prefix: string }>> = {
  d: { base: 10, prefix: '' },
  v: { base: 10, prefix: '' },
  b: { base: 2, prefix: '0b' },
  o: { base: 8, prefix: '0' },
  O: { base: 8, prefix: '0o' },
  x: { base: 16, prefix: '0x' },
  X: { base: 16, prefix: '0X' },
};

function formatInteger(value: bigint, { flags, precision, verb, width = 0 }: Directive): string | undefined {
  if (verb === 'c') return characterOf(value);
  if (verb === 'q') return `'${quote(characterOf(value), flags).slice(1, -1).replace('\\"', '"').replace("'", "\\'")}'`;
  if (verb === 'U') return formatCodePoint(value, flags);
  const kind = BASES[verb];
  if (kind === undefined) return undefined;
  const sign = signOf(value < 0n, flags);
  if (value === 0n && precision === 0) return '';
  // Zeros fill the width without counting the prefix.
  const least = precision ?? (flags.has('0') && !flags.has('-') ? width - sign.length : 0);
  const digits = (value < 0n ? -value : value).toString(kind.base).padStart(least, '0');
  const hasPrefix = verb === 'o' && digits.startsWith('0');
  const prefix = (flags.has('#') && !hasPrefix) || verb === 'O' ? kind.prefix : '';
  return `${sign}${prefix}${verb === 'X' ? digits.toUpperCase() : digits}`;
}

function formatFloating(value: number, { flags, precision, verb }: Directive): string | undefined {
  const text = floatText(value, verb.toLowerCase(), precision);
  // Go has no other verbs for floats that are useful in templates.
  if (text === undefined || (verb !== verb.toLowerCase() && !/[EFG]/.test(verb))) return undefined;
  const plain = text.replace(/^[+-]/, '');
  const isNegative = value < 0 || Object.is(value, -0);
  const sign = value === Number.POSITIVE_INFINITY ? '+' : signOf(isNegative, flags);
  return `${Number.isNaN(value) ? '' : sign}${/[EG]/.test(verb) ? plain.toUpperCase() : plain}`;
}

function floatText(value: number, verb: string, precision: number | undefined): string | undefined {
  if (verb === 'f') return formatFixed(value, precision);
  if (verb === 'e') return formatExponent(value, precision);
  return verb === 'g' || verb === 'v' ? formatGeneral(value, precision) : undefined;
}

function signOf(isNegative: boolean, flags: ReadonlySet<string>): string {
  if (isNegative) return '-';
  if (flags.has('+')) return '+';
  return flags.has(' ') ? ' ' : '';
}

const isCodePoint = (value: bigint): boolean =>
  value >= 0n && value <= 0x10ffffn && !(value >= 0xd800n && value <= 0xdfffn);

const characterOf = (value: bigint): string => String.fromCodePoint(isCodePoint(value) ? Number(value) : 0xfffd);

function formatCodePoint(value: bigint, flags: ReadonlySet<string>): string {
  const code = `U+${BigInt.asUintN(64, value).toString(16).toUpperCase().padStart(4, '0')}`;
  return flags.has('#') && isCodePoint(value) ? `${code} '${characterOf(value)}'` : code;
}

function pad(text: string, { flags, precision, verb, width = 0 }: Directive): string {
  const missing = width - Array.from(text).length;
  if (missing <= 0) return text;
  if (flags.has('-')) return text + ' '.repeat(missing);
  // Zero padding goes between the sign and the digits; an integer's precision has already added it.
  const isZeroPadded = flags.has('0') && !(precision !== undefined && /[dbovOxX]/.test(verb));
  if (!isZeroPadded) return ' '.repeat(missing) + text;
  const sign = /^[+-]/.exec(text)?.[0] ?? '';
  return sign + '0'.repeat(missing) + text.slice(sign.length);
}

const describe = (value: GoValue): string =>
  value === undefined || value === null ? '<nil>' : `${typeName(value)}=${printValue(value)}`;
