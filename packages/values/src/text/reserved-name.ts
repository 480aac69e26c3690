/** Only built-in names begin with this, so a new one cannot be a name that an extension has. */
const RESERVED_PREFIX = 'steppe.';

/** The name under which a built-in stays reachable if an extension has its plain name. */
export const reservedName = (name: string): string => RESERVED_PREFIX + name;

export const unreservedName = (name: string): string =>
  name.startsWith(RESERVED_PREFIX) ? name.slice(RESERVED_PREFIX.length) : name;

/** Template functions that an extension could have before they were built in. */
export const NEWER_FUNCTIONS: readonly string[] = ['caLeaf', 'caRoots', 'connect'];

/** As {@link reservedName}, for the template language, whose names have no dots. */
export const reservedFunctionName = (name: string): string => `steppe_${name}`;

/** Says that a caller means the built-in route or RPC method of a name, even if an extension has that name too. */
export const BUILT_IN_HEADER = 'x-steppe-built-in';

export const isReserved = (name: string): boolean => /^steppe[._]/.test(name);
