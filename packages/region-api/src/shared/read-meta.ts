import { FLAG, INTEGER, named, NANOSECONDS, objectOf, TEXT } from '@steppe/http/schema';

/** Query metadata in the body of a response; other reads return it only in headers. */
export const READ_META = { Index: INTEGER, KnownLeader: FLAG, LastContact: NANOSECONDS, NextToken: TEXT };

/** The response of writes that return only their index. */
export const INDEX = named('WriteMeta', objectOf({ Index: INTEGER }));
