import { nanosecondsToMs, parseGoDuration, parseRfc3339, patternOrProblem } from '@steppe/values';
import type { FeedStart } from '../follow/log-feed.js';
import type { LogFilterOptions } from '../follow/log-filter.js';

/** Creates the error for an invalid parameter or header. */
export type InvalidParameter = (label: string, reason: string) => Error;

/** The query of a request. */
export interface FollowQuery {
  /** The first value; empty if there is none. */
  readonly get: (name: string) => string;
  readonly all: (name: string) => readonly string[];
  /** The parameters whose names have this prefix, without it. */
  readonly below: (prefix: string) => readonly (readonly [key: string, text: string])[];
  readonly flag: (name: string, fallback: boolean) => boolean;
  readonly invalid: InvalidParameter;
}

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

/**
 * Parses `since`, `tail`, `follow`, `logger`, `grep` and `field.<key>`. Empty values count as absent.
 * @throws the errors of `query`
 */
export function parseFollowParameters(query: FollowQuery): FollowParameters {
  const { invalid } = query;
  const since = parseSince(query.get('since'), invalid);
  const tail = parseTail(query.get('tail'), invalid);
  const follow = query.flag('follow', true);
  const loggers = query.all('logger').filter((name) => name !== '');
  const fields = query.below(FIELD);
  for (const [label, list] of Object.entries({ logger: loggers, 'field.<key>': fields })) {
    if (list.length > MAX_CONDITIONS) throw invalid(label, `at most ${MAX_CONDITIONS} values are allowed`);
  }
  const grep = parseGrep(query.get('grep'), invalid);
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

function parseSince(text: string, invalid: InvalidParameter): FollowParameters['since'] {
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

function parseTail(text: string, invalid: InvalidParameter): number | undefined {
  if (text === '') return undefined;
  if (!/^\d{1,6}$/.test(text) || Number(text) > MAX_TAIL) {
    throw invalid('tail', `it must be a number from 0 to ${MAX_TAIL}, got ${JSON.stringify(text)}`);
  }
  return Number(text);
}

function parseGrep(text: string, invalid: InvalidParameter): Pick<LogFilterOptions, 'text' | 'pattern'> {
  if (text === '') return {};
  if (!METACHARACTER.test(text)) return { text };
  const pattern = patternOrProblem(text);
  if (typeof pattern === 'string') throw invalid('grep', pattern);
  // A reader who pastes `price (EUR)` means those very characters.
  return { pattern: { size: pattern.size ?? 0, test: (line) => line.includes(text) || pattern.test(line) } };
}
