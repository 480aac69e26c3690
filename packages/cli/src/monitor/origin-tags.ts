/** An unfinished line is printed at this length, because a task may never end it. */
const MAX_PENDING = 1_024 * 1_024;

/** Tags each log line with its origin. Lines may arrive in pieces. */
export class OriginTags {
  readonly #tag: string;
  readonly #isJson: boolean;
  readonly #decoder = new TextDecoder();
  #pending = '';

  /** @param options - `isJson`: add the tag to JSON objects as the member `@agent`, so that they stay valid */
  constructor(name: string, { isJson }: { readonly isJson: boolean }) {
    this.#tag = name;
    this.#isJson = isJson;
  }

  /** Returns the lines completed by these bytes, with their tags. */
  tag(bytes: Uint8Array): string {
    const lines = (this.#pending + this.#decoder.decode(bytes, { stream: true })).split('\n');
    this.#pending = (lines.at(-1) ?? '').length < MAX_PENDING ? (lines.pop() ?? '') : '';
    return lines.map((line) => `${this.#tagged(line)}\n`).join('');
  }

  /** Returns the unfinished line with its tag, if there is one. */
  flush(): string {
    const line = this.#pending + this.#decoder.decode();
    this.#pending = '';
    return line === '' ? '' : `${this.#tagged(line)}\n`;
  }

  #tagged(line: string): string {
    if (!this.#isJson || !line.startsWith('{"')) return `[${this.#tag}] ${line}`;
    return `{"@agent":${JSON.stringify(this.#tag)},${line.slice(1)}`;
  }
}
