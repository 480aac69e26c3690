import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { isObject } from '@steppe/values/internal';
import { inspect } from 'node:util';
import { optionInvalid } from './errors.js';

/** One attempt at an item. */
export interface WorkContext {
  /** Counts from 1. */
  readonly attempt: number;
  /** Aborts when the attempt times out, or its item is canceled. */
  readonly signal: AbortSignal;
}

export interface WorkPoolOptions<Payload, Result> {
  /** Does the work, on the caller's thread and in the async context of its call of `run`. */
  readonly handle: (payload: Payload, context: WorkContext) => Result | PromiseLike<Result>;
  /** Number of workers; default 1. */
  readonly size?: number | undefined;
  /** Maximum number of unfinished items, running or not, at which `run` rejects and `submitWork` waits; default: no limit. */
  readonly maxPending?: number | undefined;
  /**
   * Limits how often attempts start, retries included; default: no limit. `burst` attempts may start at once after a
   * quiet time; the default of 1 spaces them evenly.
   */
  readonly rateLimit?: { readonly perSecond: number; readonly burst?: number | undefined } | undefined;
  /** Further attempts after a failure or timeout; default 0. */
  readonly retries?: number | undefined;
  /** Whether an error deserves a retry; by default, all do. */
  readonly shouldRetry?: ((error: unknown, payload: Payload) => boolean) | undefined;
  /** Delay before the first retry; default 100. It doubles with each retry, and jitter shortens it by up to half. */
  readonly backoffMs?: number | undefined;
  /** Longest delay before a retry; default 30,000. */
  readonly maxBackoffMs?: number | undefined;
  /** Time limit of each attempt; default: none. */
  readonly timeoutMs?: number | undefined;
  /** How long an aborted handler keeps its worker and key before it is abandoned; default 5,000. */
  readonly abortGraceMs?: number | undefined;
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
  readonly logger?: Logger | undefined;
  readonly metrics?: Metrics | undefined;
}

/** Options of one item. */
export interface WorkOptions {
  /** Higher priorities start first, equal ones in order of submission; default 0. */
  readonly priority?: number | undefined;
  /** Items with the same key run one at a time, in order of submission, whatever their priorities. */
  readonly key?: string | undefined;
  /** Cancels the item, which rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Default: the pool's. */
  readonly retries?: number | undefined;
  /** Default: the pool's. */
  readonly timeoutMs?: number | undefined;
}

/** Makes `run` wait for room. As an option, it also passes through the wrappers of a pool. */
export const ON_ACCEPTED: unique symbol = Symbol.for('@steppe/scheduler/OnAccepted');

export interface ItemOptions extends WorkOptions {
  readonly [ON_ACCEPTED]?: () => void;
}

type Check = readonly [expected: string, isValid: (value: unknown) => boolean];
type Checks<Options> = Readonly<Record<keyof Options, Check>>;

/** Every worker exists, busy or not. */
const MAX_SIZE = 100_000;

const number = (expected: string, isValid: (value: number) => boolean): Check => [
  expected,
  (value) => typeof value === 'number' && isValid(value),
];
const count = (least: number): Check =>
  number(
    `an integer of at least ${least}, or Infinity`,
    (value) => value >= least && (Number.isInteger(value) || value === Number.POSITIVE_INFINITY),
  );
const having = (expected: string, method: string): Check => [
  expected,
  (value) => typeof (value as Record<string, unknown> | null)?.[method] === 'function',
];
const FUNCTION: Check = ['a function', (value) => typeof value === 'function'];
const DELAY = number('a finite number of at least 0', (value) => value >= 0 && Number.isFinite(value));
const TIMEOUT = number('a number above 0', (value) => value > 0);
const SIGNAL = having('an AbortSignal', 'throwIfAborted');
const SIZE = number(
  `an integer from 1 to ${MAX_SIZE}`,
  (value) => Number.isInteger(value) && value >= 1 && value <= MAX_SIZE,
);

const RATE = number('a finite number above 0', (value) => value > 0 && Number.isFinite(value));
const RATE_CHECKS = {
  'rateLimit.perSecond': RATE,
  'rateLimit.burst': number('an integer of at least 1', (value) => Number.isInteger(value) && value >= 1),
};

const POOL_CHECKS: Checks<WorkPoolOptions<never, unknown>> = {
  handle: FUNCTION,
  size: SIZE,
  maxPending: count(1),
  rateLimit: ['an object with perSecond', isObject],
  retries: count(0),
  shouldRetry: FUNCTION,
  backoffMs: DELAY,
  maxBackoffMs: DELAY,
  timeoutMs: TIMEOUT,
  abortGraceMs: DELAY,
  clock: having('a Clock', 'setTimer'),
  random: having('a Random', 'next'),
  logger: having('a Logger', 'warn'),
  metrics: having('a Metrics', 'addSample'),
};

const WORK_CHECKS: Checks<WorkOptions> = {
  priority: number('a finite number', Number.isFinite),
  key: ['a string', (value) => typeof value === 'string'],
  signal: SIGNAL,
  retries: count(0),
  timeoutMs: TIMEOUT,
};

export function checkPoolOptions<Payload, Result>(options: WorkPoolOptions<Payload, Result>): void {
  checkAll(options, POOL_CHECKS);
  check('handle', options.handle, FUNCTION);
  const { rateLimit } = options;
  if (rateLimit === undefined) return;
  const named = Object.entries(rateLimit).map(([name, value]) => [`rateLimit.${name}`, value]);
  checkAll(Object.fromEntries(named), RATE_CHECKS);
  check('rateLimit.perSecond', rateLimit.perSecond, RATE);
}

export const checkWorkOptions = (options: WorkOptions): void => checkAll(options, WORK_CHECKS);

export const checkCloseOptions = (options: object): void => checkAll(options, { signal: SIGNAL });

export const checkSize = (size: number): void => check('size', size, SIZE);

function checkAll(options: object, checks: Readonly<Record<string, Check>>): void {
  for (const [name, value] of Object.entries(options)) {
    const known = Object.hasOwn(checks, name) ? checks[name] : undefined;
    if (known === undefined) throw optionInvalid(name, `is unknown; known are ${Object.keys(checks).join(', ')}`);
    if (value !== undefined) check(name, value, known);
  }
}

function check(name: string, value: unknown, [expected, isValid]: Check): void {
  if (!isValid(value)) throw optionInvalid(name, `must be ${expected}, got ${inspect(value, { depth: 0 })}`);
}
