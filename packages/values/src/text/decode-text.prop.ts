import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { decodeText } from './decode-text.js';

const line = fc.string({ unit: 'grapheme' }).map((text) => text.replaceAll(/[\r\n\0\ufeff]/g, ''));
const lines = fc.array(line, { maxLength: 8 });
const lineEnd = fc.constantFrom('\n', '\r\n', '\r');

test('decodes a text correctly from every supported encoding', () => {
  fc.assert(
    fc.property(lines, lineEnd, (written, end) => {
      const saved = `\ufeff${written.join(end)}`;
      const text = written.join('\n');
      expect(decodeText(Buffer.from(saved))).toBe(text);
      expect(decodeText(Buffer.from(saved, 'utf16le'))).toBe(text);
      expect(decodeText(Buffer.from(saved, 'utf16le').swap16())).toBe(text);
      expect(decodeText(Buffer.from(saved.slice(1)))).toBe(text);
    }),
  );
});

test('refuses ASCII text in UTF-16 without a byte order mark', () => {
  fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom('a', 'Z', '{', '"', ' ', '\n', '=', '9'), minLength: 1 }), (text) => {
      expect(() => decodeText(Buffer.from(text, 'utf16le'))).toThrow('save it as UTF-8');
      expect(() => decodeText(Buffer.from(text, 'utf16le').swap16())).toThrow('save it as UTF-8');
    }),
  );
});

test('returns a text or the position of an error for any bytes', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      let outcome: unknown;
      try {
        outcome = decodeText(bytes);
      } catch (error) {
        outcome = error;
      }
      if (typeof outcome === 'string') expect(outcome).not.toContain('\0');
      else
        expect(outcome).toMatchObject({
          code: 'ENCODING_INVALID',
          message: expect.stringMatching(/^line \d+, column \d+ /),
        });
    }),
  );
});
