// Checks for the values of Traefik's options. `options.ts` assigns one to each allowed option.
import { parseDuration } from '@steppe/domain/internal';
import { MAX_REGEXP_SIZE, measureRegexp } from './regexp-size.js';

export const KIB = 1_024;
export const MIB = KIB * KIB;
const MAX_TEXT = 64 * KIB;
const MAX_BCRYPT_COST = 12;

/** What is wrong with the value of a tag. */
export interface Violation {
  /** Continues a sentence that begins with the tag's key. */
  readonly reason: string;
  /**
   * The value that Traefik gets instead. An empty one drops the tag. Without a replacement, the whole service or
   * middleware is left out.
   */
  readonly replacement?: string;
}
export type Check = (value: string) => Violation | undefined;

const must =
  (holds: (value: string) => boolean, what: string): Check =>
  (value) =>
    holds(value) ? undefined : { reason: `must be ${what}` };
export const matching = (pattern: RegExp, what: string): Check => must((value) => pattern.test(value), what);
/** Splits a list at its commas, as Traefik does. */
export const itemsOf = (list: string): readonly string[] =>
  list === '' ? [] : list.split(',').map((each) => each.trim());
export const eachItem =
  (check: Check): Check =>
  (list) =>
    itemsOf(list).map(check).find(Boolean);

export const text: Check = must((value) => value.length <= MAX_TEXT, `at most ${MAX_TEXT} characters`);
export const flag: Check = matching(/^(?:[01tfTF]|true|false|True|False|TRUE|FALSE)$/, 'true or false');
export const integer: Check = matching(/^[+-]?\d{1,18}$/, 'an integer');
export const status: Check = matching(/^(?:0|[2-5]\d\d)$/, 'a status from 200 to 599');
export const statuses: Check = eachItem(matching(/^\d{1,3}(?:-\d{1,3})?$/, 'statuses, or ranges of them'));
export const port: Check = matching(/^\d{1,5}$/, 'a port');
export const scheme: Check = matching(/^(?:https?|h2c|)$/i, 'http, https or h2c');
export const expression: Check = must((value) => value.length <= KIB, `at most ${KIB} characters`);
export const regexp: Check = must(
  (value) => measureRegexp(value).size <= MAX_REGEXP_SIZE,
  'a smaller, valid regular expression',
);
/** Traefik would treat any other text as the name of a file to read. */
export const pem: Check = matching(/^-----BEGIN [^\n]{1,40}\n/, 'PEM text, and not the name of a file');

/** Caps an integer. A negative one is replaced too, because it can mean that there is no limit. */
export const atMost =
  (most: number, { isZeroUnlimited = false } = {}): Check =>
  (value) => {
    const isWithin = Number(value) >= (isZeroUnlimited ? 1 : 0) && Number(value) <= most;
    return integer(value) ?? (isWithin ? undefined : { reason: `is limited to ${most}`, replacement: `${most}` });
  };

/** A duration in milliseconds, or `NaN`. Traefik reads a number without a unit as seconds. */
const msOf = (value: string): number =>
  /^[+-]?\d{1,9}$/.test(value) ? Number(value) * 1_000 : (parseDuration(value.slice(0, 100)) ?? Number.NaN) / 1e6;
export const duration: Check = must((value) => value.length < 100 && !Number.isNaN(msOf(value)), 'a duration');
/** Raises an interval to a minimum. Zero stays, because it selects Traefik's default. */
export const atLeast =
  (least: string): Check =>
  (value) =>
    duration(value) ??
    (msOf(value) > 0 && msOf(value) < msOf(least)
      ? { reason: `is raised to ${least}`, replacement: least }
      : undefined);

export const ignored =
  (reason: string): Check =>
  () => ({ reason: `has no effect, because ${reason}`, replacement: '' });

/** A template may leave a value empty, which Traefik treats as a missing tag. */
export const unlessEmpty =
  (check: Check): Check =>
  (value) =>
    (value === '' ? ignored('it is empty') : check)(value);

/**
 * Checks a list of `name:hash`. An empty list makes Traefik panic, and each step of bcrypt's cost doubles the time that
 * a request takes.
 */
export const users: Check = (list) =>
  text(list) ??
  eachItem(
    must(
      (user) => /^[^:]*:./.test(user) && (!user.includes(':$2') || bcryptCostOf(user) <= MAX_BCRYPT_COST),
      `users with hashes, and bcrypt may have a cost of at most ${MAX_BCRYPT_COST}`,
    ),
  )(list || ',');
const bcryptCostOf = (user: string): number => Number(/^[^:]*:\$2[a-z]?\$(\d\d)\$/.exec(user)?.[1]);
