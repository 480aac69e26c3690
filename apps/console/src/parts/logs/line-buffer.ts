import { spansOf, type Span } from './ansi.js';

/** A line of a log. @typeParam O - what has written it */
export interface Line<O = unknown> {
  readonly id: number;
  readonly origin: O;
  /** The text without escape sequences. */
  readonly text: string;
  readonly spans: readonly Span[];
  /** Whether the line is a remark by the console, and not output. */
  readonly isRemark: boolean;
  /** Whether the line was too long, and continues in the next one. */
  readonly isBroken: boolean;
  /** The line's position in the output from before the view was opened, or {@link LIVE} for later output. */
  readonly rank: number;
}

export const LIVE = Number.MAX_SAFE_INTEGER;
export const MAX_LINES = 5_000;
const MAX_CHARACTERS = 1_000_000;
/** Longer lines are split, because some programs print for days without a newline. */
export const MAX_LENGTH = 4_000;

/** Progress bars overwrite their line after a carriage return. */
const lastVersion = (raw: string): string => raw.slice(raw.trimEnd().lastIndexOf('\r') + 1);

function piecesOf(raw: string): readonly string[] {
  const count = Math.max(1, Math.ceil(raw.length / MAX_LENGTH));
  return Array.from({ length: count }, (_, at) => raw.slice(at * MAX_LENGTH, (at + 1) * MAX_LENGTH));
}

/** Finds the lines that contain a text, ignoring case. A match that spans a split line returns both pieces. */
export function searchLines<O>(lines: readonly Line<O>[], search: string): readonly Line<O>[] {
  const wanted = search.toLowerCase();
  const has = (text: string): boolean => text.toLowerCase().includes(wanted);
  const isAcross = (first: Line<O> | undefined, second: Line<O> | undefined): boolean =>
    first?.isBroken === true &&
    second !== undefined &&
    first.origin === second.origin &&
    has(first.text.slice(first.text.length - wanted.length + 1) + second.text.slice(0, wanted.length - 1));
  return lines.filter((line, at) => has(line.text) || isAcross(line, lines[at + 1]) || isAcross(lines[at - 1], line));
}

/** The latest lines of several writers. A line without its newline is shown at once, and completed in place. */
export class LineBuffer<O> {
  #lines: readonly Line<O>[] = [];
  #nextId = 0;
  readonly #unfinished = new Map<O, { readonly id: number; readonly raw: string }>();

  /** Returns a new array after each change. */
  get lines(): readonly Line<O>[] {
    return this.#lines;
  }

  write(origin: O, text: string, rank = LIVE): void {
    if (text === '') return;
    const open = this.#unfinished.get(origin);
    const at = open === undefined ? -1 : this.#lines.findLastIndex(({ id }) => id === open.id);
    const raws = `${open?.raw ?? ''}${text}`
      .split('\n')
      .slice(-MAX_LINES - 1)
      .flatMap((raw) => piecesOf(lastVersion(raw)));
    const rest = raws.at(-1) ?? '';
    if (rest === '') raws.pop();
    const added = raws.map((raw) => this.#createLine(origin, raw, rank));
    const [first, last] = [added[0], added.at(-1)];
    if (rest === '' || last === undefined) this.#unfinished.delete(origin);
    else this.#unfinished.set(origin, { id: last.id, raw: rest });
    const before = this.#lines[at];
    if (before === undefined || first === undefined) this.#keep([...this.#lines, ...added]);
    else this.#keep([...this.#lines.with(at, { ...first, rank: before.rank }), ...added.slice(1)]);
  }

  /** Adds a remark, after which the writer begins a new line. */
  addRemark(origin: O, text: string): void {
    this.#unfinished.delete(origin);
    this.#keep([...this.#lines, { ...this.#createLine(origin, text, LIVE), isRemark: true }]);
  }

  /** Frees what is kept for a writer, except its lines. */
  forget(origin: O): void {
    this.#unfinished.delete(origin);
  }

  #createLine(origin: O, raw: string, rank: number): Line<O> {
    const spans = spansOf(raw);
    this.#nextId += 1;
    const text = spans.map((span) => span.text).join('');
    return { id: this.#nextId, origin, text, spans, isRemark: false, isBroken: raw.length === MAX_LENGTH, rank };
  }

  #keep(all: readonly Line<O>[]): void {
    const lines = all.toSorted((a, b) => a.rank - b.rank).slice(-MAX_LINES);
    let size = 0;
    const tooOld = lines.findLastIndex(({ text }) => (size += text.length) > MAX_CHARACTERS);
    this.#lines = lines.slice(tooOld + 1);
  }
}
