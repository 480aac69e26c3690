/** Only built-in names begin with this, so a new one cannot be a name that an extension has. */
const RESERVED_PREFIX = 'steppe.';

export const reservedName = (name: string): string => RESERVED_PREFIX + name;

export const unreservedName = (name: string): string =>
  name.startsWith(RESERVED_PREFIX) ? name.slice(RESERVED_PREFIX.length) : name;

/**
 * Says that a caller means the built-in route or RPC method of a name. Only agents of 0.6.0 read it, because an extension of
 * theirs may have that name too.
 */
export const BUILT_IN_HEADER = 'x-steppe-built-in';

export const isReserved = (name: string): boolean => /^steppe[._]/.test(name);
