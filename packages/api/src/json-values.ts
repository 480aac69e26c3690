/** Reads a stream of JSON objects. Skips empty ones, which are heartbeats. */
export async function* readJsonValues(body: AsyncIterable<Uint8Array>): AsyncGenerator {
  const decoder = new TextDecoder();
  const splitter = new ObjectSplitter();
  for await (const chunk of body) {
    for (const text of splitter.push(decoder.decode(chunk, { stream: true }))) {
      if (text !== '{}') yield JSON.parse(text) as unknown;
    }
  }
  if (splitter.rest !== '')
    throw new Error(`the stream ended with an incomplete value, or is not JSON: ${splitter.rest}`);
}

/** Characters that change the parser's state outside of a string. */
const MARK = /[{}"]/g;
const END_OF_STRING = /[\\"]/g;
const MAX_SHOWN = 100;

/** Splits a text into the JSON objects in it. Some agents write no line ends between them. */
class ObjectSplitter {
  #text = '';
  /** Where to continue reading. */
  #at = 0;
  #depth = 0;
  #isInString = false;

  /** The beginning of an object that is not complete; empty after a complete one. */
  get rest(): string {
    return this.#text.trim().slice(0, MAX_SHOWN);
  }

  /** @returns the objects that this text completes */
  push(text: string): readonly string[] {
    this.#text += text;
    const found: string[] = [];
    for (let mark = this.#readNext(); mark !== undefined; mark = this.#readNext()) {
      if (this.#isInString) {
        if (mark === '"') this.#isInString = false;
        // The next character is part of an escape.
        else this.#at += 1;
      } else if (mark === '"') this.#isInString = true;
      else if (mark === '{') this.#depth += 1;
      else {
        this.#depth -= 1;
        if (this.#depth > 0) continue;
        found.push(this.#text.slice(0, this.#at).trim());
        this.#text = this.#text.slice(this.#at);
        this.#at = 0;
        this.#depth = 0;
      }
    }
    return found;
  }

  /** Advances past the next significant character, and returns it. */
  #readNext(): string | undefined {
    const pattern = this.#isInString ? END_OF_STRING : MARK;
    pattern.lastIndex = this.#at;
    const mark = this.#at > this.#text.length ? undefined : pattern.exec(this.#text)?.[0];
    this.#at = mark === undefined ? Math.max(this.#at, this.#text.length) : pattern.lastIndex;
    return mark;
  }
}
