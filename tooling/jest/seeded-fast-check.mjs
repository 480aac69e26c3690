// Stands in for fast-check in tests. Its default seed is the time, which lets a test that has passed fail on the same code.
import fc from '../../node_modules/fast-check/lib/fast-check.js';

fc.configureGlobal({ seed: Number(process.env.FUZZ_SEED ?? 20_261_224) });

const SURROGATES = { first: 0xd800, count: 0x800 };
const character = fc.integer({ min: 0, max: 0x10ffff - SURROGATES.count }).map(
  (n) => String.fromCodePoint(n < SURROGATES.first ? n : n + SURROGATES.count),
  (text) => {
    const [first, second] = text;
    if (second !== undefined || !first.isWellFormed()) throw new Error('not one character');
    const code = first.codePointAt(0);
    return code < SURROGATES.first ? code : code - SURROGATES.count;
  },
);

/** For the unit `binary`, the original spends seconds on a table of all characters. */
export const string = (constraints) =>
  fc.string(constraints?.unit === 'binary' ? { ...constraints, unit: character } : constraints);

export * from '../../node_modules/fast-check/lib/fast-check.js';
export default { ...fc, string };
