import { FLAG, INTEGER, named, NANOSECONDS, objectOf, TEXT } from '@steppe/http/schema';

/** Fields of replies that also contain what the headers of other reads say. */
export const READ_META = { Index: INTEGER, KnownLeader: FLAG, LastContact: NANOSECONDS, NextToken: TEXT };

/** The reply to changes that have nothing else to tell. */
export const INDEX = named('WriteMeta', objectOf({ Index: INTEGER }));
