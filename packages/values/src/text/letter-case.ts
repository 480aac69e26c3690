/** Converts each character separately, like Go: JavaScript expands some letters, such as `ß`, into several. */
const OTHER_THAN_ASCII = /[^\0-\u007f]/gu;

export const upperCase = (text: string): string =>
  text.replace(/[a-z]+/g, (letters) => letters.toUpperCase()).replace(OTHER_THAN_ASCII, upperLetter);

export const lowerCase = (text: string): string =>
  text
    .replace(/[A-Z]+/g, (letters) => letters.toLowerCase())
    .replace(OTHER_THAN_ASCII, (letter) => String.fromCodePoint(letter.toLowerCase().codePointAt(0) ?? 0));

/** Capitalizes letters after white space, and after ASCII characters other than letters, digits and `_`: `It'S`. */
export const capitalize = (text: string): string =>
  text.replace(/(?<!\w|[^\p{ASCII}\p{White_Space}])\p{L}/gu, (letter) => upperLetter(letter));

function upperLetter(letter: string): string {
  const upper = letter.toUpperCase();
  return upper.length === letter.length ? upper : letter;
}
