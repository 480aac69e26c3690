/** A position in a source text. Both numbers start at 1; a column is one visible character (a grapheme cluster). */
export interface SourcePosition {
  readonly line: number;
  readonly column: number;
}

/** A text that has escapes in the source, in decoded form. */
export interface DecodedText {
  readonly text: string;
  /** Offset of the text in the source, where it has escapes. */
  readonly start: number;
}

/** A named text, to which ranges refer. Byte order marks are not part of it. */
export class SourceText {
  /** Name in errors, such as the file name `web.nomad.hcl`. */
  readonly name: string;
  /** Followed by the decoded texts, so that they can be parsed in the same way. */
  readonly text: string;
  readonly #decoded: readonly (DecodedText & { readonly from: number })[];
  /** Offsets of the line starts, computed for the first position. */
  #lineStarts: readonly number[] | undefined;

  constructor(name: string, text: string, decoded: readonly DecodedText[] = []) {
    this.name = name;
    const own = text.startsWith('\ufeff') ? text.slice(1) : text;
    let from = own.length;
    this.#decoded = decoded.map((each) => {
      const start = from;
      from += each.text.length;
      return { ...each, from: start };
    });
    this.text = decoded.length === 0 ? own : [own, ...decoded.map((each) => each.text)].join('');
  }

  /** Offsets in {@link text} at which the decoded texts start. */
  get decodedOffsets(): readonly number[] {
    return this.#decoded.map(({ from }) => from);
  }

  /** Line and column of an offset in {@link text}. */
  position(given: number): SourcePosition {
    const decoded = this.#decoded.findLast(({ from }) => from <= given);
    const offset = decoded === undefined ? given : decoded.start + given - decoded.from;
    const line = this.#lineAt(offset);
    return { line, column: countCharacters(this.text.slice(this.#starts()[line - 1], offset)) + 1 };
  }

  /** A line without its line break; `line` starts at 1. */
  line(line: number): string {
    const starts = this.#starts();
    const start = starts[line - 1];
    if (start === undefined) return '';
    return this.text.slice(start, starts[line]).replace(/\r?\n$/, '');
  }

  #starts(): readonly number[] {
    if (this.#lineStarts === undefined) {
      const starts = [0];
      for (let at = this.text.indexOf('\n'); at !== -1; at = this.text.indexOf('\n', at + 1)) starts.push(at + 1);
      this.#lineStarts = starts;
    }
    return this.#lineStarts;
  }

  #lineAt(offset: number): number {
    const starts = this.#starts();
    let low = 0;
    let high = starts.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if ((starts[middle] as number) <= offset) low = middle;
      else high = middle;
    }
    return low + 1;
  }
}

/** Part of a source text: offsets in its `text`; `end` is exclusive. */
export interface SourceRange {
  readonly source: SourceText;
  readonly start: number;
  readonly end: number;
}

/** Created on first use, because it takes 2 MB of memory. */
let segmenter: Intl.Segmenter | undefined;

/** Each step of the segmenter takes time in proportion to its whole input, so it gets short pieces. */
const PIECE_LENGTH = 256;

function* segmentsOf(text: string): Generator<string> {
  segmenter ??= new Intl.Segmenter('en', { granularity: 'grapheme' });
  let length = PIECE_LENGTH;
  for (let at = 0; at < text.length; ) {
    const start = at;
    const splitsPair = (text.codePointAt(start + length - 1) ?? 0) > 0xffff;
    const end = start + length + (splitsPair ? 1 : 0);
    for (const { segment } of segmenter.segment(text.slice(start, end))) {
      // The last cluster of a piece may continue in the next one.
      if (at + segment.length === end && end < text.length) break;
      yield segment;
      at += segment.length;
      if (length > PIECE_LENGTH) break;
    }
    // A piece grows only until it holds one whole cluster.
    length = at === start ? length * 2 : PIECE_LENGTH;
  }
}

// oxlint-disable-next-line no-control-regex -- all of ASCII but the carriage return, which joins the newline after it
const ONE_UNIT_EACH = /^[\u0000-\u000c\u000e-\u007f]*$/;

/** Number of visible characters (grapheme clusters) in a text. */
export function countCharacters(text: string): number {
  if (ONE_UNIT_EACH.test(text)) return text.length;
  let count = 0;
  for (const _ of segmentsOf(text)) count += 1;
  return count;
}

/** The visible characters (grapheme clusters) of a text. */
export function characters(text: string): readonly string[] {
  if (ONE_UNIT_EACH.test(text)) return text.split('');
  return [...segmentsOf(text)];
}
