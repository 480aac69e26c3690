// Preloaded into built agents on Node.js 20, which has no cache for the code of ES modules. Compiling the bundle again and again
// would cost a quarter of each start. The smoke tests on later versions, and agents with a `runner`, start without this file.
const { readFileSync } = require('node:fs');

/** Needs the flag `--expose-internals`. */
const requireOfNode = (name) => require(`internal/${name}`);
const { internalBinding } = requireOfNode('test/binding');
// The modules of the loader import each other, and only work in this order.
requireOfNode('modules/esm/resolve');
const loader = requireOfNode('modules/esm/load');
const { translators } = requireOfNode('modules/esm/translators');
const { findCode } = require('./code-cache.mjs');

const { ModuleWrap } = internalBinding('module_wrap');
const { host_defined_option_symbol: LOADER } = internalBinding('util').privateSymbols;
const { source_text_module_default_hdo: DEFAULT_LOADER } = internalBinding('symbols');
/** Copies elsewhere rarely start twice. */
const CHECKOUT = new URL('../..', require('node:url').pathToFileURL(__filename)).href;
const isBundled = (url) => url.startsWith(CHECKOUT) && /\/dist\/bundle\/[\w.-]+\.mjs$/.test(url);

// Saved code does not say who serves its `import()`, so Node.js asks the global object.
globalThis[LOADER] = DEFAULT_LOADER;

// Reading hundreds of small files through the thread pool costs more than reading them at once.
const { defaultLoad } = loader;
loader.defaultLoad = async (url, context) =>
  isBundled(url)
    ? { format: 'module', responseURL: url, source: readFileSync(new URL(url)) }
    : defaultLoad(url, context);

/** @returns {object | undefined} the module, if there is saved code for it */
function restore(url, source) {
  const compile = (code) => new ModuleWrap(url, undefined, source, 0, 0, code);
  const code = findCode(url, source, compile);
  if (code === undefined) return undefined;
  try {
    const restored = compile(code);
    restored[LOADER] = DEFAULT_LOADER;
    return restored;
  } catch {
    // V8 rejects the code if another thread has changed a flag meanwhile.
    return undefined;
  }
}

const translate = translators.get('module');
translators.set('module', function translateWithCache(url, source, isMain) {
  const restored = isBundled(url) ? restore(url, Buffer.from(source).toString()) : undefined;
  return restored ?? translate.call(this, url, source, isMain);
});
