import { joinTexts } from '../texts.js';

/**
 * Wraps text at spaces.
 * @param options - `breaksWords`: also breaks words that are longer than a line
 */
export function wrapText(
  text: string,
  width: number,
  lineEnd: string,
  { breaksWords }: { readonly breaksWords: boolean },
): string {
  const size = Math.max(width, 1);
  const lines: string[] = [];
  let at = 0;
  while (text.length - at > size) {
    if (text[at] === ' ') {
      at += 1;
      continue;
    }
    const blank = text.slice(at, at + size + 1).lastIndexOf(' ');
    const next = blank === -1 && !breaksWords ? text.indexOf(' ', at + size) : at + blank;
    if (blank === -1 && breaksWords) {
      lines.push(text.slice(at, at + size));
      at += size;
    } else if (next === -1) {
      break;
    } else {
      lines.push(text.slice(at, next));
      at = next + 1;
    }
  }
  return joinTexts([...lines, text.slice(at)], lineEnd);
}
