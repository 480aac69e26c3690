/**
 * Compares strings in UTF-8 byte order, like Go, without encoding them. JavaScript's order differs only for characters
 * outside the BMP, whose surrogates sort before U+E000 to U+FFFF.
 */
export function compareBytes(a: string, b: string): number {
  const end = Math.min(a.length, b.length);
  for (let n = 0; n < end; n += 1) {
    const left = a.charCodeAt(n);
    const right = b.charCodeAt(n);
    if (left !== right) return rank(left) - rank(right);
  }
  return a.length - b.length;
}

/** Moves surrogates above all other UTF-16 units. */
const rank = (unit: number): number => (unit >= 0xd800 && unit <= 0xdfff ? unit + 0x2000 + 0x800 : unit);
