// Compiles the instrumented copy in place of each mutated file, so that a run never writes to the sources.
import { relative, sep } from 'node:path';
import { ROOT } from '../jest/bundle-stamps.mjs';
import transformer from '../jest/transformer.mjs';
import { plan } from './plan.mjs';

const choose = (source, path) => plan.instrumented[relative(ROOT, path).replaceAll(sep, '/')] ?? source;

export default {
  getCacheKey: (source, path, options) => transformer.getCacheKey(choose(source, path), path, options),
  process: (source, path) => transformer.process(choose(source, path), path),
};
