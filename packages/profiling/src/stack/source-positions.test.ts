import { describe, expect, test } from '@jest/globals';
import { SourcePositions } from './source-positions.js';

const FUNCTION = { functionName: 'f', url: 'file:///app/dist/a.js', lineNumber: 4, columnNumber: 2 };

/** A map with one entry per line: generated line `n` is line `10 n` of the source; line 7 has no entry at its start. */
const findSourceMap = (url: string) =>
  url.endsWith('/a.js')
    ? {
        findEntry: (line: number, column: number) => {
          const generatedLine = line === 7 && column === 0 ? 6 : line;
          return { generatedLine, originalSource: 'file:///app/src/a.ts', originalLine: generatedLine * 10 };
        },
      }
    : undefined;

describe('SourcePositions', () => {
  test('uses the map to show TypeScript sources with 1-based lines', () => {
    const positions = new SourcePositions({ findSourceMap });
    expect(positions.frameOf(FUNCTION)).toEqual({ functionName: 'f', file: '/app/src/a.ts', line: 41 });
    expect(positions.frameAt(FUNCTION, 6)).toEqual({ functionName: 'f', file: '/app/src/a.ts', line: 51 });
  });

  test('uses the first entry on a line that does not start with one', () => {
    expect(new SourcePositions({ findSourceMap }).frameAt(FUNCTION, 8).line).toBe(71);
  });

  test.each([
    ['file:///srv/b%20c.js', '/srv/b c.js'],
    ['/srv/b.js', '/srv/b.js'],
    ['node:internal/timers', 'node:internal/timers'],
    ['file://host/share.js', 'file://host/share.js'],
    ['file:///app/dist/b.js', 'dist/b.js'],
  ])('without a map, %s is %s', (url, file) => {
    const positions = new SourcePositions({ findSourceMap, installPrefix: '/app/' });
    expect(positions.frameOf({ ...FUNCTION, url })).toEqual({ functionName: 'f', file, line: 5 });
    expect(positions.frameAt({ ...FUNCTION, url }, 6)).toEqual({ functionName: 'f', file, line: 6 });
  });

  test('ignores the line of code inlined from another function', () => {
    const sources = ['file:///app/src/a.ts', 'file:///app/src/b.ts'];
    const findTwo = () => ({
      findEntry: (line: number) => ({
        generatedLine: line,
        originalSource: sources[line < 9 ? 0 : 1],
        originalLine: line,
      }),
    });
    const positions = new SourcePositions({ findSourceMap: findTwo });
    const beginning = { functionName: 'f', file: '/app/src/a.ts', line: 5 };
    expect([3, 5, 8, 20].map((line) => positions.frameAt(FUNCTION, line))).toEqual([
      beginning,
      beginning,
      { ...beginning, line: 8 },
      beginning,
    ]);
  });

  test('names an anonymous function by its first line, also in the frame of a call', () => {
    const positions = new SourcePositions({ findSourceMap });
    const anonymous = { ...FUNCTION, functionName: '' };
    expect(positions.frameAt(anonymous, 6)).toMatchObject({ functionName: '(anonymous a.ts:41)', line: 51 });
    const call = { ...anonymous, lineNumber: 5, start: FUNCTION };
    expect(positions.frameOf(call)).toMatchObject({ functionName: '(anonymous a.ts:41)', line: 51 });
    expect(positions.frameOf({ ...FUNCTION, functionName: 'on.#logger.warn' }).functionName).toBe(
      '(anonymous a.ts:41)',
    );
    const minified = { ...anonymous, url: '/b.min.js', columnNumber: 900 };
    expect(positions.frameOf(minified).functionName).toBe('(anonymous b.min.js:5:901)');
  });

  test('leaves entries without a source and native code unchanged', () => {
    const positions = new SourcePositions({ findSourceMap: () => ({ findEntry: () => ({}) }) });
    expect(positions.frameOf(FUNCTION).file).toBe('/app/dist/a.js');
    const native = { functionName: '', url: '', lineNumber: -1, columnNumber: -1 };
    expect(positions.frameOf(native)).toEqual({ functionName: '(anonymous)', file: '', line: 0 });
  });
});
