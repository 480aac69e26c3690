/** Fields that only matter in the repository. */
const OURS = new Set(['private', 'scripts', 'devDependencies', 'files', 'jest']);

/**
 * The manifest of a package as its users install it.
 * @param changes - fields that differ in the published package
 * @param version - shared by all packages, so it also replaces `workspace:*`
 */
export function publishedManifest(manifest, changes, version) {
  const kept = Object.fromEntries(Object.entries(manifest).filter(([field]) => !OURS.has(field)));
  const published = { name: manifest.name, version, ...kept, ...withoutExports(changes.exports), ...changes };
  for (const field of ['dependencies', 'peerDependencies']) {
    if (published[field] === undefined) continue;
    published[field] = Object.fromEntries(
      Object.entries(published[field]).map(([name, range]) => [name, range === 'workspace:*' ? version : range]),
    );
  }
  return published;
}

/** Tells tools that do not know `exports` where the entries are: old versions of TypeScript and of bundlers. */
function withoutExports(exports) {
  const entries = Object.entries(exports).filter(([, entry]) => typeof entry === 'object');
  const { require: main } = exports['.'];
  const others = entries.filter(([name]) => name !== '.');
  return {
    main: main.default,
    types: main.types,
    ...(others.length > 0 && {
      typesVersions: { '*': Object.fromEntries(others.map(([name, { require }]) => [name.slice(2), [require.types]])) },
    }),
  };
}
