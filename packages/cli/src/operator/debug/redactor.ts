import { isSecretName, redactUrlCredentials } from '@steppe/domain';
import { compareBytes } from '@steppe/values';
import { REDACTED } from '@steppe/values/internal';
import { gunzipSync } from 'node:zlib';

/** Shorter secrets would match everywhere. */
const MIN_SECRET = 6;
/** Separator between a name and its value. Looks back for the name, because long texts contain few separators. */
const MARK = /(?<=([\w.-]{1,128}))(?:=|"?: ?)/g;
const VALUE = /"(?:[^"\\]|\\.)*"|[^\s,;"']+/y;

/** A kind of secret that was removed from a file, and how often. */
export interface Redaction {
  readonly file: string;
  /** The path to a JSON value, the name before a value in text, or a description. */
  readonly what: string;
  readonly count: number;
}

/** Removes secrets from captured data and records where it found them. */
export class Redactor {
  readonly #secrets: readonly string[];
  readonly #found = new Map<string, Map<string, number>>();

  /** @param secrets - values to remove everywhere, such as the token of the requests; empty ones are ignored */
  constructor(secrets: readonly string[]) {
    this.#secrets = secrets.filter((secret) => secret.length >= MIN_SECRET);
  }

  /** Redacts a JSON value: strings whose name indicates a secret, and everything that {@link text} removes. */
  json(file: string, value: unknown, path: readonly string[] = []): unknown {
    if (typeof value === 'string') {
      if (isSecretName(path.at(-1) ?? '') && value !== '' && value !== REDACTED) {
        this.#count(file, path.join('.'));
        return REDACTED;
      }
      return this.text(file, value);
    }
    if (Array.isArray(value)) return value.map((item: unknown) => this.json(file, item, path));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [this.text(file, key), this.json(file, each, [...path, key])]),
    );
  }

  /** Removes known secrets, credentials in URLs, and values whose name indicates a secret, as in `token=…`. */
  text(file: string, text: string): string {
    let clean = text;
    for (const secret of this.#secrets) {
      if (!clean.includes(secret)) continue;
      this.#count(file, 'a secret of this command');
      clean = clean.replaceAll(secret, REDACTED);
    }
    const withoutCredentials = redactUrlCredentials(clean);
    if (withoutCredentials !== clean) this.#count(file, 'credentials of a URL');
    return this.#withoutValues(file, withoutCredentials);
  }

  #withoutValues(file: string, text: string): string {
    let clean = '';
    let done = 0;
    for (const { 0: mark, 1: name = '', index } of text.matchAll(MARK)) {
      // Ignores separators inside a value that has already been removed.
      if (index < done || !isSecretName(name)) continue;
      VALUE.lastIndex = index + mark.length;
      const value = VALUE.exec(text)?.[0];
      if (value === undefined || value.includes(REDACTED) || value === '""') continue;
      this.#count(file, name);
      // Keeps the quotes, so that a line of JSON stays valid.
      const quote = value.startsWith('"') ? '"' : '';
      clean += `${text.slice(done, index)}${mark}${quote}${REDACTED}${quote}`;
      done = VALUE.lastIndex;
    }
    return done === 0 ? text : clean + text.slice(done);
  }

  /** Whether data contains no known secret, even after gzip decompression. */
  isClean(bytes: Buffer, maxBytes: number): boolean {
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    const plain = isGzip ? gunzipSync(bytes, { maxOutputLength: maxBytes }) : bytes;
    return !this.#secrets.some((secret) => plain.includes(secret));
  }

  /** All redactions, by file and location. */
  get report(): readonly Redaction[] {
    return [...this.#found]
      .flatMap(([file, counts]) => [...counts].map(([what, count]) => ({ file, what, count })))
      .sort((a, b) => compareBytes(a.file, b.file) || compareBytes(a.what, b.what));
  }

  #count(file: string, what: string): void {
    const counts = this.#found.get(file) ?? new Map<string, number>();
    this.#found.set(file, counts.set(what, (counts.get(what) ?? 0) + 1));
  }
}
