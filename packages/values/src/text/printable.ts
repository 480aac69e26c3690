/** C0, DEL and C1, bidirectional controls, and Unicode's line separators. */
const CONTROL = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const CONTROL_BESIDES_LAYOUT = new RegExp(`(?![\\n\\t]|\\r\\n)${CONTROL.source}`, 'gu');
const NAMED: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** These escapes mean the same in strings of JSON and HCL, so such output stays valid and keeps its values. */
const escaped = (character: string): string =>
  NAMED[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Escapes the characters that a terminal would interpret, except for line ends and tabs. */
export const printable = (text: string): string => text.replace(CONTROL_BESIDES_LAYOUT, escaped);

/** Also escapes line ends and tabs, so that a name cannot imitate other lines or columns. */
export const oneLine = (text: string): string => text.replace(CONTROL, escaped);
