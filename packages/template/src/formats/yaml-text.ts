import { trimSpace, yamlBlock } from '@steppe/values';
import { formatFloat } from '../values/format-float.js';
import type { GoKey, GoMap, GoValue } from '../values/go-value.js';
import { GoInteger, GoList, GoObject } from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { StringBuilder } from '../values/string-builder.js';
import { compareYamlKeys } from './yaml-key-order.js';
import { needsQuotes } from './yaml-scalar.js';
import { foldYamlLine, yamlLine } from './yaml-string.js';

/** Longer keys and multi-line keys get their own line. */
const MAX_KEY = 128;
const LINE_END = /[\n\r\x85\u2028\u2029]/;

/** Encodes a value as YAML 1.1 without leading or trailing whitespace. */
export function yamlText(value: GoValue): string {
  const writer = new YamlWriter();
  writer.write(value, { indent: -2, isBelowKey: false });
  return trimSpace(writer.text());
}

interface Place {
  /** Indentation of the list or map around the value. */
  readonly indent: number;
  /** Whether the value follows a key on the same line. */
  readonly isBelowKey: boolean;
}

class YamlWriter {
  readonly #parts = new StringBuilder();
  /** Characters in the current line. */
  #column = 0;

  text(): string {
    return this.#parts.join();
  }

  write(value: GoValue, place: Place): void {
    if (value instanceof JsonNumber) return this.write(value.json, place);
    if (value instanceof GoList && value.items.length > 0) {
      // Lists below a key are not indented.
      const indent = place.isBelowKey ? place.indent : place.indent + 2;
      for (const [n, item] of value.items.entries()) {
        this.#startLine(indent, n === 0 && !place.isBelowKey);
        this.#push('-');
        this.write(item, { indent, isBelowKey: false });
      }
      return;
    }
    const entries = entriesOf(value);
    if (entries === undefined || entries.length === 0) return this.#writeScalar(value, Math.max(place.indent, 0) + 2);
    for (const [n, [key, item]] of entries.entries()) {
      this.#startLine(place.indent + 2, n === 0 && !place.isBelowKey);
      this.#writeEntry(key, item, place.indent + 2);
    }
  }

  #writeEntry(key: GoKey, item: GoValue, indent: number): void {
    if (typeof key !== 'string' || (!LINE_END.test(key) && Buffer.byteLength(key) <= MAX_KEY)) {
      this.#push(typeof key === 'string' ? yamlLine(key, needsQuotes(key)) : scalarText(key));
      this.#push(':');
      return this.write(item, { indent, isBelowKey: true });
    }
    this.#push('?');
    this.#writeScalar(key, indent + 2);
    this.#startLine(indent, false);
    this.#push(':');
    this.write(item, { indent, isBelowKey: false });
  }

  /** Starts a new line, or continues after the indicator that began the current one. */
  #startLine(indent: number, isFirst: boolean): void {
    if (isFirst) return this.#push(this.#column === 0 ? '' : ' ');
    if (this.#column > 0) this.#push('\n');
    this.#push(' '.repeat(indent));
  }

  #writeScalar(value: GoValue, indent: number): void {
    if (this.#column > 0) this.#push(' ');
    if (typeof value !== 'string') return this.#push(scalarText(value));
    const block = yamlBlock(value, ' '.repeat(indent));
    if (block !== undefined) return this.#push(`${block}\n`);
    this.#push(foldYamlLine(yamlLine(value, needsQuotes(value)), this.#column, indent));
  }

  #push(text: string): void {
    this.#parts.push(text);
    const line = text.lastIndexOf('\n');
    const rest = text.slice(line + 1);
    this.#column = (line === -1 ? this.#column : 0) + Array.from(rest).length;
  }
}

function entriesOf(value: GoValue): readonly (readonly [GoKey, GoValue])[] | undefined {
  if (value instanceof GoObject) {
    return Object.entries(value.fields).map(([name, field]) => [name.toLowerCase(), field] as const);
  }
  return isMap(value) ? [...value.entries].toSorted(([a], [b]) => compareYamlKeys(a, b)) : undefined;
}

const isMap = (value: GoValue): value is GoMap => typeof value === 'object' && value !== null && 'entries' in value;

function scalarText(value: Exclude<GoValue, string>): string {
  if (value === undefined || value === null) return 'null';
  if (value instanceof GoList) return '[]';
  if (value instanceof GoInteger) return `${value.value}`;
  if (typeof value === 'object') return '{}';
  if (typeof value !== 'number') return `${value}`;
  if (Number.isNaN(value)) return '.nan';
  return Number.isFinite(value) ? formatFloat(value) : `${value < 0 ? '-' : ''}.inf`;
}
