import { compareBytes, quoteJson } from '@steppe/values';
import { GoInteger, GoList, GoMap, NilList, NilMap, typeName, type GoValue } from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { quoteWithBytes } from '../values/quote-text.js';
import { StringBuilder } from '../values/string-builder.js';

export interface JsonStyle {
  /** Spaces per indentation level; by default, the output is one line. */
  readonly indent?: number;
  /** Keeps `<`, `>` and `&`. Default: they are escaped, so that the result can be embedded in HTML. */
  readonly isRaw?: boolean;
}

/** Writes a value as JSON with sorted keys. @throws an `Error` if JSON cannot represent the value */
export function jsonText(value: GoValue, style: JsonStyle = {}): string {
  const writer = new JsonWriter(style);
  writer.write(value, '\n');
  return writer.parts.join();
}

class JsonWriter {
  readonly parts = new StringBuilder();
  readonly #indent: string;
  readonly #isRaw: boolean;

  constructor({ indent = 0, isRaw = false }: JsonStyle) {
    this.#indent = ' '.repeat(indent);
    this.#isRaw = isRaw;
  }

  /** @param line - starts a line at the level of the value */
  write(value: GoValue, line: string): void {
    if (value instanceof NilList || (value instanceof NilMap && value.entries.size === 0)) {
      this.parts.push('null');
    } else if (value instanceof JsonNumber) {
      this.parts.push(value.text);
    } else if (value instanceof GoList) {
      this.#writeAll('[]', line, value.items, (item, inner) => this.write(item, inner));
    } else if (value instanceof GoMap) {
      if (value.keyType === 'interface {}') throw unsupported(value);
      this.#writeMembers(
        Array.from(value.entries, ([key, item]) => [`${key}`, item] as const).toSorted(([a], [b]) =>
          compareBytes(a, b),
        ),
        line,
      );
    } else if (typeof value === 'string') {
      this.parts.push(this.#quote(value));
    } else if (typeof value !== 'object' || value === null || value instanceof GoInteger) {
      this.parts.push(scalarText(value));
    } else if (value.json !== undefined) {
      this.write(value.json, line);
    } else {
      this.#writeMembers(Object.entries(value.fields), line);
    }
  }

  #writeMembers(members: readonly (readonly [string, GoValue])[], line: string): void {
    const colon = this.#indent === '' ? ':' : ': ';
    this.#writeAll('{}', line, members, ([key, item], inner) => {
      this.parts.push(this.#quote(key), colon);
      this.write(item, inner);
    });
  }

  #writeAll<T>(brackets: string, line: string, items: readonly T[], write: (item: T, inner: string) => void): void {
    if (items.length === 0) return this.parts.push(brackets);
    const inner = line + this.#indent;
    const isPretty = this.#indent !== '';
    let before = brackets.charAt(0);
    for (const item of items) {
      this.parts.push(before, isPretty ? inner : '');
      write(item, inner);
      before = ',';
    }
    this.parts.push(isPretty ? line : '', brackets.charAt(1));
  }

  #quote(text: string): string {
    return quoteWithBytes(text, this.#isRaw ? quoteRaw : quoteJson, () => '\\ufffd');
  }
}

const quoteRaw = (text: string): string =>
  JSON.stringify(text).replace(/[\u2028\u2029]/g, (char) => (char === '\u2028' ? '\\u2028' : '\\u2029'));

function scalarText(value: undefined | null | boolean | number | bigint | GoInteger): string {
  if (value === undefined || value === null) return 'null';
  if (value instanceof GoInteger) return `${value.value}`;
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`json: unsupported value: ${value}`);
  return Object.is(value, -0) ? '-0' : `${value}`;
}

const unsupported = (value: GoValue): Error => new Error(`json: unsupported type: ${typeName(value)}`);
