import { Cursor } from './cursor.js';
import { MAX_DEPTH, syntaxError, type Hcl1Entry, type Hcl1Object, type Hcl1Value } from './document.js';

// JSON strings must not contain unescaped control characters.
// oxlint-disable-next-line no-control-regex
const STRING = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORD = /true|false|null/y;

export interface JsonDocumentOptions {
  /**
   * Accepts everything that Nomad's JSON parser accepts: a comma after the last item, missing closing braces at the end,
   * and text after the document. Default false.
   */
  readonly laxJson?: boolean;
  /** With `laxJson`: also accepts missing closing brackets of lists, as earlier versions did. Default false. */
  readonly openLists?: boolean;
}

/** Parses JSON into the same tree as HCL, with positions, which `JSON.parse` does not provide. @throws HCL_SYNTAX */
export function parseJsonDocument(
  text: string,
  { laxJson = false, openLists = false }: JsonDocumentOptions = {},
): Hcl1Object {
  const parser = new JsonParser(text, laxJson, openLists);
  const value = parser.value();
  if (!laxJson) parser.end();
  if (value.kind !== 'object') throw syntaxError(value.at, 'expected an object');
  return value;
}

class JsonParser {
  readonly #cursor: Cursor;
  readonly #isLax: boolean;
  readonly #openLists: boolean;
  #depth = 0;

  constructor(text: string, isLax: boolean, openLists: boolean) {
    this.#cursor = new Cursor(text);
    this.#isLax = isLax;
    this.#openLists = openLists;
  }

  end(): void {
    this.#skip();
    if (!this.#cursor.done) throw this.#unexpected('end of text');
  }

  value(): Hcl1Value {
    this.#skip();
    const cursor = this.#cursor;
    const at = cursor.position();
    switch (cursor.peek()) {
      case '{':
        return { kind: 'object', entries: this.#parseMembers(), at };
      case '[':
        return { kind: 'list', items: this.#parseSequence(']', () => this.value()), at };
      case '"':
        return { kind: 'string', text: this.#parseString(), at };
      default:
        return this.#parseScalar();
    }
  }

  #parseScalar(): Hcl1Value {
    const cursor = this.#cursor;
    const at = cursor.position();
    const word = cursor.take(WORD);
    if (word === 'null') return { kind: 'null', at };
    if (word !== undefined) return { kind: 'bool', value: word === 'true', at };
    const number = cursor.take(NUMBER);
    if (number === undefined) throw this.#unexpected('a value');
    return { kind: 'number', value: Number(number), text: number, at };
  }

  #parseMembers(): readonly Hcl1Entry[] {
    return this.#parseSequence('}', () => {
      this.#skip();
      const at = this.#cursor.position();
      const key = this.#parseString();
      this.#skip();
      if (this.#cursor.peek() !== ':') throw this.#unexpected("':'");
      this.#cursor.offset += 1;
      return { key, labels: [], value: this.value(), at };
    });
  }

  /** Reads comma-separated items up to `close`, starting at the opening bracket. */
  #parseSequence<T>(close: string, item: () => T): readonly T[] {
    const cursor = this.#cursor;
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw syntaxError(cursor.position(), `nested deeper than ${MAX_DEPTH} levels`);
    cursor.offset += 1;
    const items: T[] = [];
    const mayStayOpen = this.#isLax && (close === '}' || this.#openLists);
    this.#skip();
    while (cursor.peek() !== close) {
      if (items.length > 0) {
        if (mayStayOpen && cursor.done) break;
        if (this.#isLax && cursor.done)
          throw syntaxError(cursor.position(), 'unexpected token while parsing list: EOF');
        if (cursor.peek() !== ',') throw this.#unexpected(`',' or '${close}'`);
        cursor.offset += 1;
        this.#skip();
        if ((this.#isLax && cursor.peek() === close) || (mayStayOpen && cursor.done)) break;
      }
      items.push(item());
      this.#skip();
    }
    cursor.offset += 1;
    this.#depth -= 1;
    return items;
  }

  #parseString(): string {
    const plain = this.#cursor.takePlainString();
    if (plain !== undefined) return plain;
    const at = this.#cursor.position();
    const literal = this.#cursor.take(STRING);
    if (literal === undefined)
      throw this.#cursor.peek() === '"' ? syntaxError(at, 'literal not terminated') : this.#unexpected('a string');
    return String(JSON.parse(literal));
  }

  #skip(): void {
    this.#cursor.skipBlanks();
  }

  #unexpected(wanted: string): Error {
    const cursor = this.#cursor;
    const got = cursor.done ? 'EOF' : JSON.stringify(cursor.peek());
    return syntaxError(cursor.position(), `expected ${wanted}, got: ${got}`);
  }
}
