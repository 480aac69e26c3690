import { printable } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';

const FRAMES = Array.from('⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏');
const FRAME_MS = 100;
/** Fallback if the size of the terminal is unknown. */
const DEFAULT_HEIGHT = 24;

/** ANSI escape sequences. */
const CLEAR_BELOW = '\u001b[J';
const CUT_LINES = '\u001b[?7l';
const WRAP_LINES = '\u001b[?7h';
const up = (rows: number): string => `\u001b[${rows}A\r`;
const down = (rows: number): string => `\u001b[${rows}B\r`;

/** A block at the end of a terminal's output that is redrawn in place, with a spinner in its first line. */
export class LiveText {
  readonly #io: CliIo;
  /** The text that is drawn now, a line for each row. */
  #lines: readonly string[] = [];
  #frame = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(io: CliIo) {
    this.#io = io;
  }

  /** Redraws the block, truncated to the height of the terminal. */
  show(title: string, text: string): void {
    const height = this.#io.terminal?.size().height ?? DEFAULT_HEIGHT;
    this.#replace(linesOf(FRAMES[this.#frame], title, text).slice(0, Math.max(1, height - 1)));
    this.#timer ??= setInterval(() => this.#spin(), FRAME_MS);
  }

  /** Replaces the text for the last time, with a mark instead of the spinner. */
  end(mark: string, title: string, text: string): void {
    this.stop();
    this.#replace(linesOf(mark, title, text));
    this.#lines = [];
  }

  /** Lets `write` add output that stays, and draws the block again below it. */
  writeAbove(write: () => void): void {
    const lines = this.#lines;
    if (lines.length > 0) this.#draw(`${up(lines.length)}${CLEAR_BELOW}`);
    this.#lines = [];
    write();
    if (lines.length > 0) this.#replace(lines);
  }

  /** Leaves the text as it is. */
  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #replace(lines: readonly string[]): void {
    const start = this.#lines.length === 0 ? '' : up(this.#lines.length);
    // Each line takes one row, so that the next text starts at the same place.
    this.#draw(`${start}${CLEAR_BELOW}${CUT_LINES}${printable(lines.join('\n'))}\n${WRAP_LINES}`);
    this.#lines = lines;
  }

  /** Writes bytes, because escape sequences in a string would be escaped. */
  #draw(text: string): void {
    this.#io.writeOut(Buffer.from(text));
  }

  #spin(): void {
    this.#frame = (this.#frame + 1) % FRAMES.length;
    this.#draw(`${up(this.#lines.length)}  ${FRAMES[this.#frame]}${down(this.#lines.length)}`);
  }
}

const linesOf = (mark: string | undefined, title: string, text: string): readonly string[] => [
  `  ${mark} ${title}`,
  ...text.split('\n').map((line) => `    ${line}`.trimEnd()),
];
