import type { jest } from '@jest/globals';

/**
 * Loads a second copy of a module, with some of its imports replaced. Test files share their modules, so an ordinary mock
 * would come too late for a module that is already loaded, and would reach other files. Jest keeps the first mock of each
 * module, so a mock must have no state, and take its results from its arguments.
 * @param caller - the `jest` object of the calling file, from which the specifiers of the mocks are resolved
 * @param source - the URL of the module's TypeScript file
 * @param mocks - the exports of each replaced module, by its specifier
 */
export async function importWithMocks<Module>(
  caller: typeof jest,
  source: URL,
  mocks: Readonly<Record<string, object>>,
): Promise<Module> {
  // Loading the original first keeps the mocks from the modules that it imports.
  await import(source.href);
  for (const [specifier, exports] of Object.entries(mocks)) caller.unstable_mockModule(specifier, () => exports);
  try {
    return (await import(`${source.href}?with-mocks`)) as Module;
  } finally {
    for (const specifier of Object.keys(mocks)) caller.unstable_unmockModule(specifier);
  }
}
