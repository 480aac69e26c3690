import { quoteYaml, yamlBlock } from '@steppe/values';
import type { Budget } from '../evaluation/budget.js';
import { formatNumber } from '../values/format-number.js';
import type { Value } from '../values/value.js';
import { entriesOf, itemsOf } from './arguments.js';

/**
 * Writes a value as a YAML document with sorted keys, double-quoted strings and keys, and multi-line strings as blocks.
 */
export function yamlText(value: Value, budget: Budget): string {
  const writer = new YamlWriter(budget);
  writer.write(value, { head: '', indent: '', isBelowKey: false });
  // A document that is a single plain scalar needs an end marker.
  const isPlain = value.kind === 'number' || value.kind === 'bool' || value.kind === 'null';
  return isPlain ? `${writer.text()}...\n` : writer.text();
}

interface Place {
  /** Text before the value on its line. */
  readonly head: string;
  /** Indentation of the surrounding collection. */
  readonly indent: string;
  readonly isBelowKey: boolean;
}

class YamlWriter {
  readonly #budget: Budget;
  readonly #lines: string[] = [];

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  text(): string {
    return this.#lines.join('');
  }

  write(value: Value, place: Place): void {
    const items = itemsOf(value);
    const entries = entriesOf(value);
    if (items !== undefined && items.length > 0) {
      // Lists below a key are not indented.
      this.#writeAll(
        place,
        place.isBelowKey ? '' : '  ',
        items.map((item) => ['-', item]),
      );
    } else if (entries !== undefined && entries.size > 0) {
      this.#writeAll(
        place,
        '  ',
        Array.from(entries, ([key, item]) => [`${quoteYaml(key)}:`, item]),
      );
    } else {
      this.#writeLine(`${place.head}${place.head === '' ? '' : ' '}${scalar(value, `${place.indent}  `)}`);
    }
  }

  #writeAll({ head, indent, isBelowKey }: Place, more: string, items: readonly (readonly [string, Value])[]): void {
    const inner = head === '' ? '' : indent + more;
    if (isBelowKey) this.#writeLine(head);
    let start = isBelowKey || head === '' ? inner : `${head} `;
    for (const [name, item] of items) {
      this.write(item, { head: start + name, indent: inner, isBelowKey: name !== '-' });
      start = inner;
    }
  }

  #writeLine(line: string): void {
    this.#budget.takeText(line.length + 1);
    this.#lines.push(`${line}\n`);
  }
}

function scalar(value: Value, indent: string): string {
  switch (value.kind) {
    case 'text':
      return yamlBlock(value.text, indent) ?? quoteYaml(value.text);
    case 'number':
      return formatNumber(value.number);
    case 'bool':
      return String(value.bool);
    case 'null':
    case 'unknown':
      return 'null';
    case 'list':
    case 'set':
    case 'tuple':
      return '[]';
    case 'map':
    case 'object':
      return '{}';
  }
}
