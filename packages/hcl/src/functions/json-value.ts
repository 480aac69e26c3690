import { BudgetError, type Budget } from '../evaluation/budget.js';
import { parseNumber } from '../values/big-float.js';
import { FALSE, NULL, number, object, text, TRUE, tuple, type Value } from '../values/value.js';
import { FunctionError } from './hcl-function.js';

const BLANK = /[ \t\r\n]*/y;
const WORD = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORDS: Readonly<Record<string, Value>> = { true: TRUE, false: FALSE, null: NULL };
const MAX_DEPTH = 100;

/** Parses JSON with all digits of numbers, which `JSON.parse` would round. @throws {@link FunctionError} */
export function parseJson(source: string, budget: Budget): Value {
  const reader = new JsonReader(source, budget);
  const value = reader.value();
  reader.end();
  return value;
}

class JsonReader {
  readonly #source: string;
  readonly #budget: Budget;
  #at = 0;
  #depth = 0;

  constructor(source: string, budget: Budget) {
    this.#source = source;
    this.#budget = budget;
  }

  value(): Value {
    switch (this.#ahead()) {
      case '"':
        return text(this.#parseText());
      case '[':
        return tuple(this.#parseSequence(']', () => this.value()));
      case '{':
        return object(this.#parseSequence('}', () => this.#parseMember()));
      default: {
        const word = this.#match(WORD);
        const value = WORDS[word];
        if (value !== undefined) return value;
        const parsed = parseNumber(word);
        if (parsed === undefined) throw this.#unexpected();
        return number(parsed);
      }
    }
  }

  end(): void {
    if (this.#ahead() !== undefined) throw this.#unexpected();
  }

  #parseMember(): [string, Value] {
    if (this.#ahead() !== '"') throw this.#unexpected();
    const name = this.#parseText().normalize('NFC');
    this.#skip(':');
    return [name, this.value()];
  }

  #parseSequence<T>(close: string, item: () => T): readonly T[] {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw new BudgetError(`JSON may be nested ${MAX_DEPTH} levels deep.`);
    this.#at += 1;
    const items: T[] = [];
    while (this.#ahead() !== close) {
      if (items.length > 0) this.#skip(',');
      items.push(item());
    }
    this.#at += 1;
    this.#depth -= 1;
    this.#budget.takeElements(items.length);
    return items;
  }

  /** Reads a string: up to the first quote that is not preceded by an odd number of backslashes. */
  #parseText(): string {
    const start = this.#at;
    let end = start;
    let backslashes: number;
    do {
      end = this.#source.indexOf('"', end + 1);
      if (end === -1) throw new FunctionError(UNEXPECTED_END);
      backslashes = 0;
      while (this.#source[end - 1 - backslashes] === '\\') backslashes += 1;
    } while (backslashes % 2 === 1);
    this.#at = end + 1;
    try {
      return String(JSON.parse(this.#source.slice(start, end + 1)));
    } catch {
      throw new FunctionError('a string has an invalid character or escape sequence');
    }
  }

  #skip(sign: string): void {
    if (this.#ahead() !== sign) throw this.#unexpected();
    this.#at += 1;
  }

  /** The next non-whitespace character; `undefined` at the end. */
  #ahead(): string | undefined {
    this.#match(BLANK);
    return this.#source[this.#at];
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#source)?.[0] ?? '';
    this.#at += found.length;
    return found;
  }

  #unexpected(): FunctionError {
    const point = this.#source.codePointAt(this.#at);
    return new FunctionError(
      point === undefined ? UNEXPECTED_END : `invalid character '${String.fromCodePoint(point)}'`,
    );
  }
}

const UNEXPECTED_END = 'unexpected end of JSON input';
