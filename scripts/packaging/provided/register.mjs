// Imported once in each thread that loads extensions. From then on, `import` and `require` find the program's modules.
import Module from 'node:module';
import { fileURLToPath } from 'node:url';
import { providedFor } from './hooks.mjs';

function resolveSync(specifier, normally, ofProgram) {
  const provided = providedFor(specifier);
  if (provided === undefined) return normally();
  if (!provided.isFallback) return ofProgram(provided.url);
  try {
    return normally();
  } catch {
    // The importer has no copy of its own.
    return ofProgram(provided.url);
  }
}

if (Module.registerHooks === undefined) {
  // Before Node.js 22.15, hooks run in a thread of their own.
  Module.register('./hooks.mjs', import.meta.url);
} else {
  Module.registerHooks({
    resolve: (specifier, context, next) =>
      resolveSync(
        specifier,
        () => next(specifier, context),
        (url) => ({ url, format: 'module', shortCircuit: true }),
      ),
  });
}

// Those in a thread do not see `require`, and the others not always `require.resolve`.
const RESOLVER = '_resolveFilename';
const resolveFilename = Module[RESOLVER].bind(Module);
Module[RESOLVER] = (specifier, ...rest) =>
  resolveSync(specifier, () => resolveFilename(specifier, ...rest), fileURLToPath);
