import { nanosecondsToMs, parseGoDuration, parseRfc3339, patternOrProblem } from '@steppe/domain';
import type { Query } from '@steppe/http';
import { FLAG, listOf, TEXT } from '@steppe/http/schema';
import type { FeedStart, LogFilterOptions } from '@steppe/log-stream';
import { agentError } from '../errors.js';
import { parseOption } from './log-options.js';

/** Parameters for live logs that Nomad does not have. */
export interface FollowParameters extends LogFilterOptions {
  /** `ago` is the number of milliseconds before now. `undefined` if not given. */
  readonly since: Exclude<FeedStart, { readonly kind: 'now' | 'oldest' }> | { readonly ago: number } | undefined;
  readonly tail: number | undefined;
  readonly follow: boolean;
  /** Whether any of these parameters was given. If not, the stream is identical to Nomad's. */
  readonly isExtended: boolean;
}

const MAX_TAIL = 100_000;
const MAX_CONDITIONS = 16;
const FIELD = 'field.';
/** A string with one of these characters is treated as a regular expression. */
const METACHARACTER = /[\\^$.|?*+()[\]{}]/;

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

/**
 * Parses `since`, `tail`, `follow`, `logger`, `grep` and `field.<key>`. Empty values count as absent.
 * @throws LOG_OPTION_INVALID
 */
export function parseFollow(query: Query): FollowParameters {
  const since = parseSince(query.get('since'));
  const tail = parseTail(query.get('tail'));
  const follow = parseOption(query, 'follow', 'follow', true);
  const loggers = query.all('logger').filter((name) => name !== '');
  const fields = query.below(FIELD);
  for (const [label, list] of Object.entries({ logger: loggers, 'field.<key>': fields })) {
    if (list.length > MAX_CONDITIONS) throw invalid(label, `at most ${MAX_CONDITIONS} values are allowed`);
  }
  const grep = parseGrep(query.get('grep'));
  // `follow=true` does not count, because existing user interfaces always send it.
  const isExtended =
    since !== undefined ||
    tail !== undefined ||
    !follow ||
    loggers.length > 0 ||
    fields.length > 0 ||
    Object.keys(grep).length > 0;
  return { since, tail, follow, loggers, fields, ...grep, isExtended };
}

const invalid = (label: string, reason: string) => agentError('LOG_OPTION_INVALID', label, reason);

function parseSince(text: string): FollowParameters['since'] {
  if (text === '') return undefined;
  const sequence = /^seq:(\d{1,16})$/.exec(text)?.[1];
  if (sequence !== undefined && Number.isSafeInteger(Number(sequence))) {
    return { kind: 'sequence', sequence: Number(sequence) };
  }
  const ago = orUndefined(() => nanosecondsToMs(parseGoDuration(text)));
  if (ago !== undefined && ago >= 0) return { ago };
  const moment = orUndefined(() => nanosecondsToMs(parseRfc3339(text)));
  if (moment !== undefined) return { kind: 'time', unixMs: moment };
  throw invalid('since', `it must be a duration, an RFC 3339 time or seq:<number>, got ${JSON.stringify(text)}`);
}

function orUndefined(parse: () => number): number | undefined {
  try {
    return parse();
  } catch {
    // The value may be in another format.
    return undefined;
  }
}

function parseTail(text: string): number | undefined {
  if (text === '') return undefined;
  if (!/^\d{1,6}$/.test(text) || Number(text) > MAX_TAIL) {
    throw invalid('tail', `it must be a number from 0 to ${MAX_TAIL}, got ${JSON.stringify(text)}`);
  }
  return Number(text);
}

function parseGrep(text: string): Pick<LogFilterOptions, 'text' | 'pattern'> {
  if (text === '') return {};
  if (!METACHARACTER.test(text)) return { text };
  const pattern = patternOrProblem(text);
  if (typeof pattern === 'string') throw invalid('grep', pattern);
  return { pattern };
}
