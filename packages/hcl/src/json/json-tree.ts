import { DiagnosticError, errorAt, type Diagnostic } from '../diagnostics/diagnostic.js';
import type { SourceText } from '../source/source-text.js';
import type { Span } from '../syntax/nodes.js';

/** A JSON value with its position. */
export type JsonNode =
  | (Span & { readonly kind: 'object'; readonly members: readonly JsonMember[] })
  | (Span & { readonly kind: 'array'; readonly items: readonly JsonNode[] })
  | JsonText
  | (Span & { readonly kind: 'number'; readonly digits: string })
  | (Span & { readonly kind: 'word'; readonly word: 'true' | 'false' | 'null' });
export interface JsonText extends Span {
  readonly kind: 'text';
  readonly text: string;
}
export interface JsonMember {
  readonly key: JsonText;
  readonly value: JsonNode;
}

const MAX_DEPTH = 100;
const BLANK = /[ \t\r\n]*/y;
// JSON strings must not contain unescaped control characters.
// oxlint-disable-next-line no-control-regex
const STRING = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORD = /true|false|null/y;

/** Parses JSON. @throws {@link DiagnosticError} at the first problem */
export function parseJson(source: SourceText): JsonNode {
  const parser = new JsonParser(source);
  const value = parser.value();
  parser.requireEnd();
  return value;
}

class JsonParser {
  readonly #source: SourceText;
  #at = 0;
  #depth = 0;

  constructor(source: SourceText) {
    this.#source = source;
  }

  value(): JsonNode {
    this.#take(BLANK);
    const start = this.#at;
    const character = this.#source.text[start];
    if (character === '"') return this.#parseString();
    if (character === '{')
      return { kind: 'object', members: this.#parseSequence('}', () => this.#parseMember()), start, end: this.#at };
    if (character === '[')
      return { kind: 'array', items: this.#parseSequence(']', () => this.value()), start, end: this.#at };
    const word = this.#take(WORD);
    if (word === 'true' || word === 'false' || word === 'null') return { kind: 'word', word, start, end: this.#at };
    const digits = this.#take(NUMBER) ?? '';
    if (digits === '') {
      throw this.#problem(
        'Invalid JSON value',
        'A JSON value must be an object, an array, a number, a string, true, false or null.',
      );
    }
    return { kind: 'number', digits, start, end: this.#at };
  }

  requireEnd(): void {
    this.#take(BLANK);
    if (this.#at < this.#source.text.length) {
      throw this.#problem('Extraneous data after value', 'Extra characters appear after the JSON value.');
    }
  }

  #take(pattern: RegExp): string | undefined {
    const found = matchAt(pattern, this.#source.text, this.#at);
    this.#at += found?.length ?? 0;
    return found;
  }

  #parseMember(): JsonMember {
    this.#take(BLANK);
    if (this.#source.text[this.#at] !== '"') {
      throw this.#problem(
        'Invalid object property name',
        'A JSON object property name must be a string in double quotes.',
      );
    }
    const key = this.#parseString();
    this.#take(BLANK);
    if (this.#source.text[this.#at] !== ':') {
      throw this.#problem(
        'Missing property value colon',
        "A colon must appear between an object property's name and its value.",
      );
    }
    this.#at += 1;
    return { key, value: this.value() };
  }

  /** Reads items up to the closing bracket, starting at the opening one. */
  #parseSequence<T>(closing: '}' | ']', item: () => T): readonly T[] {
    const { text } = this.#source;
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH)
      throw this.#problem('Too complex', `Values are nested deeper than ${MAX_DEPTH} levels.`);
    this.#at += 1;
    const items: T[] = [];
    this.#take(BLANK);
    while (text[this.#at] !== closing) {
      if (this.#at >= text.length) throw this.#interrupted(closing);
      items.push(item());
      this.#take(BLANK);
      if (text[this.#at] === closing) break;
      if (text[this.#at] !== ',') throw this.#interrupted(closing);
      this.#at += 1;
      this.#take(BLANK);
      if (text[this.#at] === closing) {
        const what = closing === '}' ? 'property in an object' : 'value in an array';
        throw this.#problem('Trailing comma', `JSON does not permit a trailing comma after the final ${what}.`);
      }
    }
    this.#at += 1;
    this.#depth -= 1;
    return items;
  }

  #interrupted(closing: '}' | ']'): DiagnosticError {
    if (this.#at >= this.#source.text.length) {
      const what = closing === '}' ? 'object' : 'array';
      return this.#problem(
        `Unclosed ${what}`,
        `There is no closing bracket for this ${what} before the end of the text.`,
      );
    }
    if (closing === '}') this.#skipObject();
    return closing === '}'
      ? // The typo is the same as in Nomad, because clients see it.
        this.#problem(
          'Missing attribute seperator comma',
          'A comma must appear between each property definition in an object.',
        )
      : this.#problem('Missing item separator comma', 'A comma must appear between each value in an array.');
  }

  /** As in Nomad, a missing comma within an object is reported at the text after the object. */
  #skipObject(): void {
    const { text } = this.#source;
    for (let depth = 1; depth > 0 && this.#at < text.length; this.#at += 1) {
      const character = text[this.#at];
      if (character === '"') this.#at += Math.max((matchAt(STRING, text, this.#at)?.length ?? 1) - 1, 0);
      else if (character === '{') depth += 1;
      else if (character === '}') depth -= 1;
    }
    this.#take(BLANK);
  }

  #parseString(): JsonText {
    const start = this.#at;
    const literal = this.#take(STRING);
    if (literal === undefined) {
      throw this.#problem(
        'Invalid JSON string',
        'This string is not closed, or has a character or an escape that JSON does not permit.',
      );
    }
    return { kind: 'text', text: String(JSON.parse(literal)), start, end: this.#at };
  }

  #problem(summary: string, detail: string): DiagnosticError {
    const start = this.#at;
    const end = Math.min(start + 1, this.#source.text.length);
    const diagnostic: Diagnostic = errorAt({ source: this.#source, start, end }, summary, detail);
    return new DiagnosticError(diagnostic);
  }
}

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0];
}
