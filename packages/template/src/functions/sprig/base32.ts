const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/** Encodes bytes in base32 with padding. */
export function encodeBase32(bytes: Uint8Array): string {
  const digits: string[] = [];
  let [bits, count] = [0, 0];
  for (const byte of bytes) {
    bits = ((bits << 8) | byte) & 0xfff;
    count += 8;
    for (; count >= 5; count -= 5) digits.push(DIGITS.charAt((bits >> (count - 5)) & 31));
  }
  if (count > 0) digits.push(DIGITS.charAt((bits << (5 - count)) & 31));
  return digits.join('').padEnd(Math.ceil(bytes.length / 5) * 8, '=');
}

/** Decodes base32 with padding; `undefined` for any other string. */
export function decodeBase32(text: string): Uint8Array | undefined {
  if (text.length % 8 !== 0 || !/^[A-Z2-7]*(?:={6}|={4}|={3}|=)?$/.test(text)) return undefined;
  const bytes: number[] = [];
  let [bits, count] = [0, 0];
  for (const digit of text.replace(/(?<!=)=+$/, '')) {
    bits = ((bits << 5) | DIGITS.indexOf(digit)) & 0xfff;
    count += 5;
    if (count >= 8) {
      count -= 8;
      bytes.push((bits >> count) & 255);
    }
  }
  return Uint8Array.from(bytes);
}
