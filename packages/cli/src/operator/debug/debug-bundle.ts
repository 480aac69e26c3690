import { LineSplitter } from '@steppe/runtime/internal';
import { compareBytes, encodeJson, errorMessage } from '@steppe/values';
import { escapeHtml } from '@steppe/values/internal';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, open, stat, writeFile, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Redactor } from './redactor.js';

const MODE = 0o600;
/** Larger than any profile. Data that unpacks to more cannot be checked for secrets, so it is dropped. */
const MAX_UNPACKED_BYTES = 256 * 1_024 * 1_024;

/** Longer lines are split. */
const MAX_LINE = 64 * 1_024;

interface Failure {
  readonly what: string;
  readonly error: string;
}

interface IndexedFile {
  readonly Path: string;
  readonly Bytes: number;
  readonly SHA256: string;
}

/** Directory with the captured files, free of secrets, and an index of them. */
export class DebugBundle {
  readonly #directory: string;
  readonly #redactor: Redactor;
  readonly #paths = new Set<string>();
  readonly #failures: Failure[] = [];

  /** @param directory - must exist and be empty */
  constructor(directory: string, redactor: Redactor) {
    this.#directory = directory;
    this.#redactor = redactor;
  }

  get failures(): readonly Failure[] {
    return this.#failures;
  }

  /** Relative paths, sorted. */
  get paths(): readonly string[] {
    return [...this.#paths].sort(compareBytes);
  }

  /** Records a part that could not be captured. @returns the error's text without secrets */
  fail(what: string, error: unknown): string {
    const text = this.#redactor.text('index.json', errorMessage(error));
    this.#failures.push({ what, error: text });
    return text;
  }

  async writeJson(path: string, value: unknown): Promise<void> {
    await this.#write(path, encodeJson(this.#redactor.json(path, value), { pretty: true }));
  }

  /** Redacts text. Other data is dropped if it contains a known secret. @throws an `Error` if it is dropped */
  async writeBytes(path: string, bytes: Buffer, { isText }: { readonly isText: boolean }): Promise<void> {
    if (isText) await this.#write(path, this.#redactor.text(path, bytes.toString('utf8')));
    else if (this.#redactor.isClean(bytes, MAX_UNPACKED_BYTES)) await this.#write(path, bytes);
    else throw new Error('dropped because it contains a secret of this command');
  }

  /** Opens a text file for appending; the caller closes it. */
  async openText(path: string): Promise<RedactedTextFile> {
    const handle = await open(await this.#place(path), 'wx', MODE);
    return new RedactedTextFile(handle, (text) => this.#redactor.text(path, text));
  }

  /** Adds the index (`index.json`, `index.html`), `redactions.json`, and `SHA256SUMS` for `sha256sum -c`. */
  async close(captured: object): Promise<void> {
    const redactions = this.#redactor.report.map(({ file, what, count }) => ({ File: file, What: what, Count: count }));
    await this.#write('redactions.json', encodeJson(redactions, { pretty: true }));
    const files = await Promise.all(this.paths.map((path) => this.#indexFile(path)));
    const failures = this.#failures.map(({ what, error }) => ({ What: what, Error: error }));
    const index = { ...captured, Files: files, Failures: failures, Redactions: redactions.length };
    await this.#write('index.json', encodeJson(index, { pretty: true }));
    await this.#write('index.html', indexPage(files, failures));
    const sums = await Promise.all(this.paths.map((path) => this.#indexFile(path)));
    await this.#write('SHA256SUMS', sums.map(({ Path, SHA256 }) => `${SHA256}  ${Path}\n`).join(''));
  }

  async #indexFile(path: string): Promise<IndexedFile> {
    const file = join(this.#directory, path);
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
    return { Path: path, Bytes: (await stat(file)).size, SHA256: hash.digest('hex') };
  }

  async #write(path: string, content: string | Uint8Array): Promise<void> {
    await writeFile(await this.#place(path), content, { mode: MODE, flag: 'wx' });
  }

  async #place(path: string): Promise<string> {
    const file = join(this.#directory, path);
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    this.#paths.add(path);
    return file;
  }
}

function indexPage(
  files: readonly IndexedFile[],
  failures: readonly { readonly What: string; readonly Error: string }[],
): string {
  const rows = files.map(({ Path, Bytes }) => {
    const href = Path.split('/').map(encodeURIComponent).join('/');
    return `<tr><td><a href="${escapeHtml(href)}">${escapeHtml(Path)}</a><td>${Bytes}`;
  });
  const problems = failures.map(({ What, Error: text }) => `<li>${escapeHtml(What)}: ${escapeHtml(text)}`);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Debug capture</title>
<h1>Debug capture</h1>
<table>
<tr><th>File<th>Bytes
${rows.join('\n')}
</table>
<h2>Failed captures: ${failures.length}</h2>
<ul>
${problems.join('\n')}
</ul>
</html>
`;
}

/** A text file that grows by whole lines, which are redacted before they are written. */
class RedactedTextFile {
  readonly #handle: FileHandle;
  readonly #clean: (text: string) => string;
  readonly #lines = new LineSplitter();

  constructor(handle: FileHandle, clean: (text: string) => string) {
    this.#handle = handle;
    this.#clean = clean;
  }

  async write(bytes: Uint8Array): Promise<void> {
    let lines = this.#lines.complete(bytes);
    if (this.#lines.rest.length > MAX_LINE) lines += this.#lines.takeRest({ isEnd: false });
    if (lines !== '') await this.#handle.write(this.#clean(lines));
  }

  async close(): Promise<void> {
    const rest = this.#lines.takeRest({ isEnd: true });
    if (rest !== '') await this.#handle.write(this.#clean(rest));
    await this.#handle.close();
  }
}
