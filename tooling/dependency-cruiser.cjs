/** Rules on module paths; the rules on packages are data in `layers.json`, enforced by `import-rules.mjs`. */
module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-unresolvable',
      comment: '✖ is `import type x = require()` of CommonJS, which dependency-cruiser cannot read; TypeScript checks it.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true, pathNot: '^✖$' },
    },
    {
      name: 'container-only-in-di',
      comment: 'Core classes never see the container (docs: style of dependency injection).',
      severity: 'error',
      from: { path: '^packages/', pathNot: [
'/src/(di|testing)/|\\.test\\.ts$|^packages/testing/',
// Extensions are made of modules and tokens.
'^packages/extension/',
// A resource keeps its module in its own directory.
'^packages/region-api/src/(.*module|resources?)\\.ts$'] },
      to: { path: 'inversify' },
    },
    {
      name: 'no-tests-in-products',
      severity: 'error',
      from: { pathNot: '\\.(test|prop|sim)\\.ts$|/testing/' },
      to: { path: '\\.(test|prop|sim)\\.ts$' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '/(dist|\\.cache)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@steppe/source', 'import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.cts', '.js', '.mjs', '.cjs'],
    },
  },
};
