import type { Budget } from '../evaluation/budget.js';
import { TEXT, type ObjectType } from '../values/type.js';
import { list, object, text, type Value } from '../values/value.js';
import { FunctionError } from './hcl-function.js';

/**
 * Parses each line after the first into an object of strings, whose names are in the first line.
 * @throws {@link FunctionError}
 */
export function parseCsv(source: string, budget: Budget): Value {
  const [header, ...rows] = new CsvReader(source).rows(budget);
  if (header === undefined) throw new FunctionError('missing header line');
  const names = header.fields.map((name) => name.normalize('NFC'));
  if (new Set(names).size < names.length) throw new FunctionError('two columns have the same name');
  const element: ObjectType = { kind: 'object', attributes: new Map(names.map((name) => [name, TEXT])) };
  const objects = rows.map(({ fields, line }) => {
    if (fields.length !== names.length) throw fault(line, 'wrong number of fields');
    return object(fields.map((field, at) => [names[at] ?? '', text(field)]));
  });
  return list(element, objects);
}

interface Row {
  readonly fields: readonly string[];
  /** Counts from 1. */
  readonly line: number;
}

const PLAIN_FIELD = /[^,\n]*/y;

class CsvReader {
  readonly #source: string;
  #at = 0;
  #line = 1;

  constructor(source: string) {
    this.#source = source;
  }

  /** All non-empty lines. */
  rows(budget: Budget): readonly Row[] {
    const rows: Row[] = [];
    while (this.#at < this.#source.length) {
      const line = this.#line;
      const fields = [this.#readField()];
      while (this.#source[this.#at - 1] === ',') fields.push(this.#readField());
      this.#line += 1;
      if (fields.length === 1 && fields[0] === '') continue;
      budget.takeElements(fields.length);
      rows.push({ fields, line });
    }
    budget.takeElements(rows.length);
    return rows;
  }

  /** Reads a field and the following comma or newline. */
  #readField(): string {
    const quoted = this.#source[this.#at] === '"' ? this.#readQuoted() : undefined;
    PLAIN_FIELD.lastIndex = this.#at;
    const plain = PLAIN_FIELD.exec(this.#source)?.[0] ?? '';
    this.#at += plain.length + 1;
    const value = this.#source[this.#at - 1] === ',' ? plain : plain.replace(/\r$/, '');
    if (quoted === undefined && value.includes('"')) throw fault(this.#line, 'bare " in a field without quotes');
    if (quoted !== undefined && value !== '') throw fault(this.#line, 'text after the closing " of a field');
    return quoted ?? value;
  }

  /** Two quotes stand for one. */
  #readQuoted(): string {
    const start = this.#at + 1;
    let end = this.#source.indexOf('"', start);
    while (end !== -1 && this.#source[end + 1] === '"') end = this.#source.indexOf('"', end + 2);
    if (end === -1) throw fault(this.#line, 'missing closing "');
    const value = this.#source.slice(start, end);
    this.#line += value.split('\n').length - 1;
    this.#at = end + 1;
    return value.replaceAll('""', '"').replaceAll('\r\n', '\n');
  }
}

const fault = (line: number, reason: string): FunctionError =>
  new FunctionError(`CSV parse error on line ${line}: ${reason}`);
