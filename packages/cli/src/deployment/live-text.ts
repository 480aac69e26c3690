import type { CliIo } from '../shared/cli-io.js';
import { printable } from '../format/control-characters.js';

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
  /** Rows that the text takes now. */
  #rows = 0;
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
    this.#rows = 0;
  }

  /** Leaves the text as it is. */
  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #replace(lines: readonly string[]): void {
    const start = this.#rows === 0 ? '' : up(this.#rows);
    // Each line takes one row, so that the next text starts at the same place.
    this.#draw(`${start}${CLEAR_BELOW}${CUT_LINES}${printable(lines.join('\n'))}\n${WRAP_LINES}`);
    this.#rows = lines.length;
  }

  /** Writes bytes, because escape sequences in a string would be escaped. */
  #draw(text: string): void {
    this.#io.writeOut(Buffer.from(text));
  }

  #spin(): void {
    this.#frame = (this.#frame + 1) % FRAMES.length;
    this.#draw(`${up(this.#rows)}  ${FRAMES[this.#frame]}${down(this.#rows)}`);
  }
}

const linesOf = (mark: string | undefined, title: string, text: string): readonly string[] => [
  `  ${mark} ${title}`,
  ...text.split('\n').map((line) => `    ${line}`.trimEnd()),
];
