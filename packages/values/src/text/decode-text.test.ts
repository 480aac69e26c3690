import { describe, expect, test } from '@jest/globals';
import { cleanText, decodeAsciiText, decodeText, decodeTextStream } from './decode-text.js';

const TEXT = 'name = "Zoë"\nnote = "日本 😀"\n';
const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf16be = (text: string): Buffer => utf16le(text).swap16();
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (char) => char.codePointAt(0) ?? 0).buffer);
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

describe('decodeText', () => {
  test.each([
    ['UTF-8', utf8(TEXT)],
    ['UTF-8 with a byte order mark', utf8(`\ufeff${TEXT}`)],
    ['UTF-16 LE with a byte order mark', utf16le(`\ufeff${TEXT}`)],
    ['UTF-16 BE with a byte order mark', utf16be(`\ufeff${TEXT}`)],
    ['UTF-16 LE', utf16le(TEXT)],
    ['UTF-16 BE', utf16be(TEXT)],
    ['Windows line endings', utf8(TEXT.replaceAll('\n', '\r\n'))],
    ['classic Mac line endings', utf8(TEXT.replaceAll('\n', '\r'))],
    ['UTF-16 with Windows line endings', utf16le(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
  ])('%s', (_encoding, bytes) => {
    expect(decodeText(bytes)).toBe(TEXT);
  });

  test.each([
    ['', ''],
    ['\ufeff', ''],
    ['x', 'x'],
    ['a\ufeffb', 'a\ufeffb'],
    ['a\r\r\nb', 'a\n\nb'],
    ['was garbled before: \ufffd', 'was garbled before: \ufffd'],
  ])('decodes %j as %j', (written, read) => {
    expect(decodeText(utf8(written))).toBe(read);
  });

  test.each([
    ['\ufeffa\r\nb\n', 'a\r\nb\n'],
    ['a\rb\r', 'a\nb\n'],
  ])('decodes %j as %j if Windows line endings are kept', (written, read) => {
    expect(decodeText(utf8(written), { keepsLineEnds: true })).toBe(read);
  });

  test.each([
    ['Windows-1252', latin1('a = 1\r\n# caf\u00e9\r\n'), 2, 6],
    ['Mac Roman', latin1('a = 1\rb = "\u008e"\r'), 2, 6],
    ['Shift-JIS', Buffer.from([0x23, 0x20, 0x93, 0xfa, 0x96, 0x7b]), 1, 3],
    ['a truncated text', utf8('é').subarray(0, 1), 1, 1],
  ])('rejects input that is not UTF-8: %s', (_what, bytes, line, column) => {
    expect(() => decodeText(bytes)).toThrow(
      expect.objectContaining({
        detail: { code: 'ENCODING_INVALID', line, column },
        message:
          `line ${line}, column ${column} is not UTF-8: the text seems to use a legacy code page, ` +
          'such as Windows-1252 or Shift-JIS; save it as UTF-8',
      }),
    );
  });

  test.each([
    ['half a character at the end', utf16le('\ufeffab\n').subarray(0, -1), 'line 1, column 3 is not UTF-16'],
    ['a lone surrogate', utf16be('\ufeffab\n\ud800.'), 'line 2, column 1 is not UTF-16'],
    [
      'a program',
      Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0, 0, 0]),
      'line 1, column 5 is a control character: this is binary data, not text',
    ],
    [
      'a picture',
      Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0, 0, 0, 0x0d, 0x49]),
      'line 3, column 1 is a control character: this is binary data, not text',
    ],
    ['a text with a zero byte', utf8('job "x" {\0'), 'line 1, column 10 is a control character'],
    ['compressed data without zeros', Buffer.from([0x1f, 0x8b, 0x08, 0xff]), 'column 1 is a control character'],
    [
      'UTF-16 with few ASCII characters and no mark',
      utf16le('ключ = значение'),
      'column 10 is a zero byte, as in UTF-16 without a byte order mark; save it as UTF-8',
    ],
    ['UTF-32', utf32('\ufeffключ = 1\n'), 'line 1, column 1 is UTF-32; save it as UTF-8'],
    [
      'UTF-32 with the other byte order',
      Buffer.from([0, 0, 0xfe, 0xff, 0, 0, 0, 0x61]),
      'line 1, column 1 is UTF-32; save it as UTF-8',
    ],
    ['UTF-32 without a mark', utf32('a = "😀"\n'), 'line 1, column 1 is UTF-32; save it as UTF-8'],
  ])('rejects %s', (_what, bytes, message) => {
    expect(() => decodeText(bytes)).toThrow(message);
  });
});

test('ignores comments in an older code page if only ASCII matters', () => {
  expect(decodeAsciiText(latin1('subject=Caf\u00e9\r\n-----BEGIN'))).toBe('subject=Caf\u00e9\n-----BEGIN');
  expect(decodeAsciiText(utf16le('\ufeff13\r\n'))).toBe('13\n');
});

test('removes the byte order mark and unusual line endings from decoded text', () => {
  expect(cleanText('\ufeffa\r\nb\rc\n')).toBe('a\nb\nc\n');
});

describe('decodeTextStream', () => {
  async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }

  const collected = async (bytes: Uint8Array, size: number): Promise<string> => {
    let text = '';
    for await (const piece of decodeTextStream(inPieces(bytes, size))) text += piece;
    return text;
  };

  test.each([utf8(TEXT), utf8(`\ufeff${TEXT}`), utf16le(`\ufeff${TEXT}`), utf16be(TEXT)])(
    'joins characters that are split between chunks (%#)',
    async (bytes) => {
      expect(await collected(bytes, 5)).toBe(TEXT);
    },
  );

  test('reports the line that is not UTF-8', async () => {
    await expect(collected(latin1('a\nb\nc\nd\ne\u00e9\n'), 4)).rejects.toThrow('line 5, column 2 is not UTF-8');
  });
});
