import type { TextPattern } from '@steppe/values';
import { NumberLiteral, parseExactJson } from '@steppe/values/internal';
import type { Clock } from '@steppe/runtime';
import { encodeJsonValue } from '../format/json-value.js';
import { contentOf } from '../format/text-line.js';
import { textValue } from '../format/text-value.js';
import type { PublishedRecord } from '../hub/published-record.js';

/** Selects records for a reader; all given conditions must match. */
export interface LogFilterOptions {
  /** Logger names, including their descendants; one of them must match. */
  readonly loggers?: readonly string[];
  /** Must occur in the text line, excluding its time, level and line feed. */
  readonly text?: string;
  /** Must match that text. A record that is too long to be searched to its end becomes a gap. */
  readonly pattern?: TextPattern;
  /** Fields by key and the text of their value before quoting. A key such as `req.id` also selects a nested field. */
  readonly fields?: readonly (readonly [key: string, text: string])[];
}

/** A match cannot be interrupted, and takes up to the length of the text times the size of the pattern in steps. */
const MAX_STEPS = 1_000_000;
/** The size that a smaller pattern counts as, because each character also has a cost of its own. */
const MIN_SIZE = 16;
/** Maximum time that the pattern of one reader may use per second, in milliseconds. */
const PATTERN_MS_PER_SECOND = 20;

/** Decides which records a reader gets, in a bounded share of the agent's time. */
export class LogFilter {
  readonly #options: LogFilterOptions;
  readonly #clock: Clock;
  #second = Number.NaN;
  #spentMs = 0;

  constructor(options: LogFilterOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
  }

  /** @returns `unknown` if the reader has used up its time budget for this second, or the record is too long */
  accepts(record: PublishedRecord): boolean | 'unknown' {
    if (!this.#passes(record)) return false;
    const { pattern } = this.#options;
    if (pattern === undefined) return true;
    const started = this.#clock.monotonic();
    const second = Math.floor(started / 1_000);
    if (second !== this.#second) {
      this.#second = second;
      this.#spentMs = 0;
    }
    if (this.#spentMs >= PATTERN_MS_PER_SECOND) return 'unknown';
    const matches = matchesText(pattern, record);
    this.#spentMs += this.#clock.monotonic() - started;
    return matches;
  }

  /** Like {@link accepts} without a time limit, for callers that yield to other work. */
  acceptsInOwnTime(record: PublishedRecord): boolean | 'unknown' {
    const { pattern } = this.#options;
    return this.#passes(record) && (pattern === undefined || matchesText(pattern, record));
  }

  /** Checks the cheap conditions. */
  #passes(record: PublishedRecord): boolean {
    const { text, loggers = [], fields = [] } = this.#options;
    // Reading the name or the fields makes a plain copy of the record, which a reader without filters does not need.
    return (
      (loggers.length === 0 || this.#isNamed(record)) &&
      (fields.length === 0 || this.#hasFields(record)) &&
      (text === undefined || searchedTexts(record).some((each) => each.includes(text)))
    );
  }

  #isNamed({ record: { name } }: PublishedRecord): boolean {
    const { loggers = [] } = this.#options;
    return loggers.some((logger) => name === logger || name.startsWith(`${logger}.`));
  }

  #hasFields({ record: { fields, implied } }: PublishedRecord): boolean {
    return (this.#options.fields ?? []).every(([key, text]) => {
      if (Object.hasOwn(fields, key)) return textValue(fields[key]) === text;
      if (implied.some(([name, value]) => name === key && textValue(value) === text)) return true;
      if (!key.includes('.')) return false;
      return [...implied.filter(([name]) => !Object.hasOwn(fields, name)), ...Object.entries(fields)].some(
        ([name, value]) => key.startsWith(`${name}.`) && hasMember(asJson(value), key.slice(name.length + 1), text),
      );
    });
  }
}

/** Only what a line shows can match: the history keeps no more, and `toJSON` may hide secrets. */
function asJson(value: unknown): unknown {
  try {
    return typeof value === 'object' ? parseExactJson(encodeJsonValue(value)) : undefined;
  } catch {
    return undefined;
  }
}

/** The names in a path may contain dots themselves. */
function hasMember(parent: unknown, path: string, text: string): boolean {
  if (typeof parent !== 'object' || parent === null || parent instanceof NumberLiteral) return false;
  return Object.entries(parent).some(([name, value]) => {
    if (name === path) return (value instanceof NumberLiteral ? value.text : textValue(value)) === text;
    return path.startsWith(`${name}.`) && hasMember(value, path.slice(name.length + 1), text);
  });
}

const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };
/** An object is printed as JSON, and a list quotes that again, so a value can have several layers of escapes. */
const MAX_ESCAPE_LAYERS = 3;

const withoutEscapes = (text: string): string =>
  text.replaceAll(/\\(?:u([\da-f]{4})|([nrt"\\]))/g, (escape, code: string | undefined, letter: string) =>
    code === undefined ? (ESCAPED[letter] ?? escape) : String.fromCharCode(Number.parseInt(code, 16)),
  );

/** A line escapes and indents the text of values, which a reader searches for as it was logged. */
function searchedTexts(record: PublishedRecord): readonly string[] {
  const line = contentOf(record.line({ json: false, location: false }));
  if (!/[\\\n]/.test(line)) return [line];
  let text = line.replaceAll(/\n {2}(?:\| )?/g, '\n').replaceAll('\\"', '"');
  const texts = new Set([line, text]);
  for (let layer = 0; layer < MAX_ESCAPE_LAYERS; layer += 1) texts.add((text = withoutEscapes(text)));
  return [...texts];
}

function matchesText(pattern: TextPattern, record: PublishedRecord): boolean | 'unknown' {
  const length = Math.floor(MAX_STEPS / Math.max(pattern.size ?? 0, MIN_SIZE));
  const texts = searchedTexts(record);
  if (texts.some((text) => pattern.test(text.slice(0, length)))) return true;
  return texts.some((text) => text.length > length) ? 'unknown' : false;
}
