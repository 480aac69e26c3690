import type { Query } from '@steppe/http';
import { TEXT } from '@steppe/http/schema';

export const HASH = {
  hash: {
    ...TEXT,
    description: 'Writes only if the object still has this `Hash`, or with `none` if it does not exist.',
  },
} as const;

/** Reads the hash that a write requires. It is `undefined` if the write is unconditional. */
export const hashParameter = (query: Query): string | undefined => (query.has('hash') ? query.get('hash') : undefined);
