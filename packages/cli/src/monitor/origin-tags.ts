import { LineSplitter } from '@steppe/runtime/internal';

/** An unfinished line is printed at this length, because a task may never end it. */
const MAX_PENDING = 1_024 * 1_024;

/** Tags each log line with its origin. Lines may arrive in pieces. */
export class OriginTags {
  readonly #tag: string;
  readonly #isJson: boolean;
  readonly #lines = new LineSplitter();

  /** @param options - `isJson`: add the tag to JSON objects as the member `@agent`, so that they stay valid */
  constructor(name: string, { isJson }: { readonly isJson: boolean }) {
    this.#tag = name;
    this.#isJson = isJson;
  }

  /** Returns the lines completed by these bytes, with their tags. */
  tag(bytes: Uint8Array): string {
    const lines = this.#tagged(this.#lines.complete(bytes));
    if (this.#lines.rest.length < MAX_PENDING) return lines;
    return lines + this.#tagged(`${this.#lines.takeRest({ isEnd: false })}\n`);
  }

  /** Returns the unfinished line with its tag, if there is one. */
  flush(): string {
    const line = this.#lines.takeRest({ isEnd: true });
    return line === '' ? '' : this.#tagged(`${line}\n`);
  }

  /** @param lines - each ends with a line feed */
  #tagged(lines: string): string {
    if (lines === '') return '';
    const prefix = `[${this.#tag}] `;
    const each = lines.slice(0, -1).split('\n');
    if (!this.#isJson) return `${prefix}${each.join(`\n${prefix}`)}\n`;
    const member = `{"@agent":${JSON.stringify(this.#tag)},`;
    return `${each.map((line) => (line.startsWith('{"') ? member + line.slice(1) : prefix + line)).join('\n')}\n`;
  }
}
