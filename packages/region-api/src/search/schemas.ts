import { text } from '@steppe/domain';
import { wireSchema } from '@steppe/domain/internal';
import { accepted, called, FLAG, listOf, mapOf, named, objectOf, orNull, TEXT } from '@steppe/http/schema';
import { READ_META } from '../shared/read-meta.js';

const TRUNCATIONS = { Truncations: mapOf(FLAG) };

/** Ids by kind of object. */
export const FOUND = named(
  'SearchResponse',
  objectOf({ ...READ_META, ...TRUNCATIONS, Matches: mapOf(orNull(listOf(TEXT))) }),
);

const MATCH = named(
  'FuzzyMatch',
  objectOf(
    { ID: TEXT },
    { Scope: { ...listOf(TEXT), description: 'Where the name is, from the outermost object to the innermost.' } },
  ),
);

/** Names by kind of object. */
export const FOUND_NAMES = named(
  'FuzzySearchResponse',
  objectOf({ ...READ_META, ...TRUNCATIONS, Matches: mapOf(orNull(listOf(MATCH))) }),
);

const common = { context: text('Context'), namespace: text('Namespace') };
export const PREFIX_WIRE = wireSchema({ ...common, prefix: text('Prefix') });
export const FUZZY_WIRE = wireSchema({ ...common, text: text('Text') });
export const PREFIX_REQUEST = accepted(PREFIX_WIRE, called('SearchRequest'));
export const FUZZY_REQUEST = accepted(FUZZY_WIRE, called('FuzzySearchRequest', 'Text'));
