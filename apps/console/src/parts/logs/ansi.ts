/** A part of a line with one style. */
export interface Span {
  readonly text: string;
  /** CSS classes; empty for plain text. */
  readonly style: string;
}

const ESC = '\u001B';
/** Control sequences, commands such as titles and links, and short escapes. The end of a line may cut them off. */
const SEQUENCE = new RegExp(String.raw`${ESC}(?:\[([0-?]*)[ -/]*([@-~]|$)|\][^${'\u0007'}${ESC}]*|[ -/]*[0-~]?)`, 'g');
const CONTROLS = /[^\P{Cc}\t]/gu;
/** Black and white stay plain, because one of them is the background. */
const COLOURS = ['', 'ansi-red', 'ansi-green', 'ansi-yellow', 'ansi-blue', 'ansi-magenta', 'ansi-cyan', ''];
/** Each span is an element, so the rest of a line with more has one style. */
const MAX_SPANS = 24;

interface Pen {
  colour: string;
  isBold: boolean;
}

function applyCodes(pen: Pen, parameters: string): void {
  const codes = parameters.split(';').map(Number);
  for (let at = 0; at < codes.length; at += 1) {
    const code = codes[at] ?? 0;
    if (code === 0 || code === 1 || code === 22) pen.isBold = code === 1;
    if (code === 0 || code === 38 || code === 39) pen.colour = '';
    if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) pen.colour = COLOURS[code % 10] ?? '';
    // Colours of larger palettes may be unreadable here, and their arguments are not codes.
    if (code === 38 || code === 48) at += codes[at + 1] === 5 ? 2 : 4;
  }
}

/** Splits a line at its ANSI colours, and removes all other escape sequences and control characters. */
export function spansOf(line: string): readonly Span[] {
  const spans: Span[] = [];
  const pen: Pen = { colour: '', isBold: false };
  const add = (raw: string): void => {
    const text = raw.replaceAll(CONTROLS, '');
    if (text === '') return;
    const style = spans.length >= MAX_SPANS - 1 ? '' : `${pen.colour}${pen.isBold ? ' ansi-bold' : ''}`.trim();
    const last = spans.at(-1);
    if (last?.style === style) spans[spans.length - 1] = { text: last.text + text, style };
    else spans.push({ text, style });
  };
  let from = 0;
  for (const { 0: whole, 1: parameters = '', 2: command, index } of line.matchAll(SEQUENCE)) {
    add(line.slice(from, index));
    if (command === 'm') applyCodes(pen, parameters);
    from = index + whole.length;
  }
  add(line.slice(from));
  return spans;
}
