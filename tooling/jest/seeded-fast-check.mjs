// Stands in for fast-check in tests. Its default seed is the time, which lets a test that has passed fail on the same code.
import fc from '../../node_modules/fast-check/lib/fast-check.js';

fc.configureGlobal({ seed: Number(process.env.FUZZ_SEED ?? 20_261_224) });

export * from '../../node_modules/fast-check/lib/fast-check.js';
export default fc;
