import type { Query } from '@steppe/http';
import { FLAG, listOf, TEXT } from '@steppe/http/schema';
import { parseFollowParameters, type FollowParameters } from '@steppe/log-stream/internal';
import { agentError } from '../../routes/errors.js';
import { parseOption } from './log-options.js';

/** What {@link parseFollow} reads. */
export const FOLLOW_QUERY = {
  since: { ...TEXT, description: 'Starts with past records: a duration such as `5m`, a time, or `seq:` and a number.' },
  tail: { type: 'integer', minimum: 0, description: 'Starts with this many past records, at most 100,000.' },
  follow: { ...FLAG, description: 'Whether to wait for new records. Default: `true`.' },
  logger: { ...listOf(TEXT), description: 'Returns only records of these loggers, and of those below them.' },
  grep: { ...TEXT, description: 'Returns only lines that contain this string or match this regular expression.' },
  fields: {
    type: 'object',
    propertyNames: { pattern: String.raw`^field\.` },
    additionalProperties: TEXT,
    description: 'Returns only records with these values, each given as `field.<key>`.',
  },
} as const;

export const invalidOption = (label: string, reason: string): Error => agentError('LOG_OPTION_INVALID', label, reason);

/** Parses the parameters for live logs that Nomad does not have. @throws LOG_OPTION_INVALID */
export const parseFollow = (query: Query): FollowParameters =>
  parseFollowParameters({
    get: (name) => query.get(name),
    all: (name) => query.all(name),
    below: (prefix) => query.below(prefix),
    flag: (name, fallback) => parseOption(query, name, name, fallback),
    invalid: invalidOption,
  });
