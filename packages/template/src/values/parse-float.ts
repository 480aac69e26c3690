const SPECIAL = /^([-+]?)(?:inf|infinity)$|^nan$/i;

/**
 * Parses a decimal number like Go's `strconv.ParseFloat`.
 * @returns `undefined` for any other string; infinity if it is too large
 */
export function parseGoFloat(text: string): number | undefined {
  const special = SPECIAL.exec(text);
  if (special !== null) return special[1] === undefined ? Number.NaN : Number(`${special[1]}Infinity`);
  const digits = text.replace(/(?<=\d)_(?=\d)/g, '');
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/.test(digits) ? Number(digits) : undefined;
}
