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
        message: `line ${line}, column ${column} is not UTF-8; save it as UTF-8`,
      }),
    );
  });

  test.each([
    ['half a character at the end', utf16le('\ufeffab\n').subarray(0, -1), 'line 1, column 3 is not UTF-16'],
    ['a lone surrogate', utf16be('\ufeffab\n\ud800.'), 'line 2, column 1 is not UTF-16'],
    ['a picture', Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0]), 'line 1, column 1 is not UTF-8'],
    ['a text with a zero byte', utf8('job "x" {\0'), 'line 1, column 10 is a zero byte'],
    ['UTF-16 LE without a mark', utf16le('a = 1'), 'line 1, column 2 is a zero byte'],
    ['UTF-16 BE without a mark', utf16be('a = 1'), 'line 1, column 1 is a zero byte'],
    ['UTF-32', utf32('\ufeffa = 1\n'), 'line 1, column 1 is a zero byte'],
  ])('rejects %s', (_what, bytes, message) => {
    expect(() => decodeText(bytes, { name: 'a.hcl' })).toThrow(new RegExp(`^a.hcl: ${message}.*; save it as UTF-8$`));
  });
});

test('ignores comments in an older code page if only ASCII matters', () => {
  expect(decodeAsciiText(latin1('subject=Caf\u00e9\r\n-----BEGIN'))).toBe('subject=Caf\ufffd\n-----BEGIN');
  expect(decodeAsciiText(utf16le('\ufeff13\r\n'))).toBe('13\n');
  expect(() => decodeAsciiText(utf16le('13'))).toThrow('save it as UTF-8');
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

  test.each([utf8(TEXT), utf8(`\ufeff${TEXT}`), utf16le(`\ufeff${TEXT}`)])(
    'joins characters that are split between chunks (%#)',
    async (bytes) => {
      expect(await collected(bytes, 5)).toBe(TEXT);
    },
  );

  test.each([
    ['UTF-16 without a mark', utf16le('ab')],
    ['a truncated last character', utf8('abcé').subarray(0, -1)],
  ])('refuses %s', (_what, bytes) => expect(collected(bytes, 4)).rejects.toThrow('save it as UTF-8'));

  test('reports the line that is not UTF-8', async () => {
    await expect(collected(latin1('a\nb\nc\nd\ne\u00e9\n'), 4)).rejects.toThrow('line 5, column 2 is not UTF-8');
  });
});
