type Encode = (text: string) => Uint8Array;

const MARK = '\ufeff';
const inUtf8: Encode = (text) => Buffer.from(text);
const inUtf16: Encode = (text) => Buffer.from(text, 'utf16le');
const inUtf16BigEndian: Encode = (text) => Buffer.from(text, 'utf16le').swap16();
const marked =
  (encode: Encode): Encode =>
  (text) =>
    encode(`${MARK}${text}`);

const ENCODINGS = [inUtf8, marked(inUtf8), marked(inUtf16), marked(inUtf16BigEndian), inUtf16, inUtf16BigEndian];

/** Encodes a changed text like the original file: UTF-8 or UTF-16, with or without a byte order mark. @param text - original */
export function encodedAs(file: Uint8Array, text: string, changed: string): Uint8Array {
  const encode = ENCODINGS.find((each) => Buffer.compare(each(text), file) === 0) ?? inUtf8;
  return encode(changed);
}
