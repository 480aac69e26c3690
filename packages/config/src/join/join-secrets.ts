import { redactUrlCredentials } from '@steppe/domain';
import { REDACTED } from '@steppe/values/internal';
import { BUILT_IN_PROVIDERS } from './built-in-providers.js';
import { isJoinQuery, parseJoinQuery, type JoinQuery } from './join-query.js';

/** An entry of `retry_join` with only the values that are known to be harmless, so that a misspelt key reveals nothing. */
export function redactJoinEntry(entry: string): string {
  if (!isJoinQuery(entry)) return entry;
  const query = parseJoinQuery(entry);
  if (typeof query === 'string') return REDACTED;
  if (query.kind === 'exec') return `exec=${query.program}${query.args.length > 0 ? ` ${REDACTED}` : ''}`;
  const pairs = Object.entries(query.settings).map(
    ([key, value]) => `${key}=${isPublic(query.provider, key, value) ? quote(value) : REDACTED}`,
  );
  return redactUrlCredentials([`provider=${query.provider}`, ...pairs].join(' '));
}

/** Redacts any text that looks like a query, also as the value of a flag. */
export function redactIfJoinQuery(text: string): string {
  if (!/\b(?:exec|provider)"?=/.test(text)) return text;
  const flag = /^-[\w-]+=/.exec(text)?.[0] ?? '';
  return flag + redactJoinEntry(text.slice(flag.length));
}

/** What the errors of a query must not quote. */
export const joinSecrets = (query: JoinQuery): readonly string[] =>
  query.kind === 'exec'
    ? query.args.flatMap((arg) => [arg, arg.slice(arg.indexOf('=') + 1).replace(/["']/g, '')])
    : Object.entries(query.settings).flatMap(([key, value]) => (isPublic(query.provider, key, value) ? [] : [value]));

/** A value with `=` may have swallowed the next pair, after a comma or a misplaced quote. */
const isPublic = (provider: string, key: string, value: string): boolean =>
  BUILT_IN_PROVIDERS.get(provider)?.publicKeys.includes(key) === true && !value.includes('=');

const quote = (value: string): string => (/[\s"'\\]/.test(value) ? JSON.stringify(value) : value);
