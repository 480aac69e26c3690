const SPECIAL = /^([-+]?)(?:inf|infinity)$|^nan$/i;
const HEXADECIMAL = /^([-+]?)0x([\da-f]*)(?:\.([\da-f]*))?p([-+]?\d+)$/i;

/**
 * Parses a number like Go's `strconv.ParseFloat`.
 * @returns `undefined` for any other string; infinity if it is too large
 */
export function parseGoFloat(text: string): number | undefined {
  const special = SPECIAL.exec(text);
  if (special !== null) return special[1] === undefined ? Number.NaN : Number(`${special[1]}Infinity`);
  const digits = text.replace(/(?<=\d)_(?=\d)/g, '');
  const [, sign, whole = '', fraction = '', exponent] = HEXADECIMAL.exec(digits) ?? [];
  if (whole + fraction !== '') {
    return Number(`${sign}1`) * Number(`0x${whole}${fraction}`) * 2 ** (Number(exponent) - 4 * fraction.length);
  }
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/.test(digits) ? Number(digits) : undefined;
}
