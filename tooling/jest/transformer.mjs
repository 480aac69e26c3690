// Compiles TypeScript with SWC. Unlike that of `@swc/jest`, the cache key leaves out Jest's configuration, so that runs from the
// root and from every package share one cache.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const VERSION = require('@swc/core/package.json').version + readFileSync(new URL(import.meta.url), 'utf8');

export default {
  getCacheKey: (source, path, { instrument }) =>
    createHash('sha1').update([VERSION, instrument, path, source].join('\0')).digest('hex'),

  process: (source, filename) =>
    require('@swc/core').transformSync(source, {
      filename,
      swcrc: false,
      jsc: {
        target: 'es2023',
        keepClassNames: true,
        parser: { syntax: 'typescript', decorators: true },
        transform: { useDefineForClassFields: true, legacyDecorator: true },
      },
      module: { type: filename.endsWith('.cts') ? 'commonjs' : 'es6' },
      sourceMaps: true,
    }),
};
