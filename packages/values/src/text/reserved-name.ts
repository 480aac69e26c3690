/** Only built-in names begin with this, so a new one cannot be a name that an extension has. */
const RESERVED_PREFIX = 'steppe.';

export const reservedName = (name: string): string => RESERVED_PREFIX + name;

export const unreservedName = (name: string): string =>
  name.startsWith(RESERVED_PREFIX) ? name.slice(RESERVED_PREFIX.length) : name;

/**
 * Marks a request as meant for the built-in route or RPC method with its name. Only agents of 0.6.0 read the header,
 * because one of their extensions may use the same name.
 */
export const BUILT_IN_HEADER = 'x-steppe-built-in';

export const isReserved = (name: string): boolean => /^steppe[._]/.test(name);
