function tagged(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const bytes: number[] = [];
  for (let rest = content.length; rest > 0; rest >>= 8) bytes.unshift(rest & 0xff);
  const length = content.length < 0x80 ? [content.length] : [0x80 | bytes.length, ...bytes];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
}

/** Encodes DER, the binary form of certificates: each value is a tag, a length and the content. */
export const der = {
  sequence: (...parts: readonly Uint8Array[]): Buffer => tagged(0x30, ...parts),
  set: (...parts: readonly Uint8Array[]): Buffer => tagged(0x31, ...parts),
  /** @param bytes - without a sign bit */
  integer: (...bytes: readonly number[]): Buffer => tagged(0x02, Buffer.from(bytes)),
  /** An integer of any size. @param bytes - big-endian */
  positiveInteger: (bytes: Uint8Array): Buffer => {
    const start = bytes.findIndex((byte) => byte !== 0);
    const digits = start === -1 ? Buffer.from([0]) : bytes.subarray(start);
    // A set high bit would make it negative.
    return tagged(0x02, Buffer.from((digits[0] ?? 0) < 0x80 ? [] : [0]), digits);
  },
  /** @param encoded - the identifier as DER encodes it */
  objectId: (...encoded: readonly number[]): Buffer => tagged(0x06, Buffer.from(encoded)),
  utf8String: (text: string): Buffer => tagged(0x0c, Buffer.from(text, 'utf8')),
  /** @param text - only letters, digits, spaces and `'()+,-./:=?` */
  printableString: (text: string): Buffer => tagged(0x13, Buffer.from(text, 'latin1')),
  /** @param text - `YYYYMMDDHHMMSSZ` */
  time: (text: string): Buffer => tagged(0x18, Buffer.from(text, 'latin1')),
  /** A time before 2050, for which certificates need this form. @param text - `YYMMDDHHMMSSZ` */
  shortTime: (text: string): Buffer => tagged(0x17, Buffer.from(text, 'latin1')),
  octetString: (...parts: readonly Uint8Array[]): Buffer => tagged(0x04, ...parts),
  /** @param unused - number of padding bits at the end */
  bitString: (bytes: Uint8Array, unused = 0): Buffer => tagged(0x03, Buffer.from([unused]), bytes),
  nothing: (): Buffer => tagged(0x05),
  yes: (): Buffer => tagged(0x01, Buffer.from([0xff])),
  /** @param number - the tag number of an optional field that contains other values */
  field: (number: number, ...parts: readonly Uint8Array[]): Buffer => tagged(0xa0 + number, ...parts),
  /** @param number - the tag number of an optional field that contains plain bytes */
  plainField: (number: number, bytes: Uint8Array): Buffer => tagged(0x80 + number, bytes),
} as const;

/** A value in DER. */
export interface DerValue {
  readonly tag: number;
  readonly content: Uint8Array;
}

/** Parses consecutive values, such as the content of a sequence. @throws RangeError if the last one is truncated */
export function readDer(bytes: Uint8Array): readonly DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag = 0, first = 0] = bytes.subarray(at, at + 2);
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = at + 2 + lengthBytes;
    const length = bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, first < 0x80 ? first : 0);
    at = start + length;
    if (at > bytes.length) throw new RangeError('the DER value is truncated');
    values.push({ tag, content: bytes.subarray(start, at) });
  }
  return values;
}
