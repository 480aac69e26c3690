import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import {
  LOGIN_GAP_MS,
  MAX_RETRY_MS,
  newTokenLife,
  REQUEST_GAP_MS,
  tokenTransition,
  toRenew,
  type TokenInput,
} from './token-life.js';

interface Role {
  readonly ttlMs: number;
  readonly maxTtlMs: number;
  readonly mayRenew: boolean;
}

interface Exchange {
  readonly atMs: number;
  readonly result: TokenInput['kind'];
  /** Whether the task's token was valid when the request arrived. */
  readonly wasValid: boolean;
}

const SEEDS = Array.from({ length: 100 }, (_, at) => Number(process.env['FUZZ_SEED'] ?? 0) * 100 + at);
const REQUESTS = 60;

function roleOf(random: SeededRandom): Role {
  const ttlMs = 1_000 * Math.round(10 * 10 ** (4 * random.next()));
  const maxTtlMs = random.next() < 0.3 ? Number.POSITIVE_INFINITY : ttlMs * (1 + 5 * random.next());
  return { ttlMs, maxTtlMs, mayRenew: random.next() < 0.8 };
}

/** Runs the machine against a model of Vault. @param fault - replaces the result of a request */
function simulate(role: Role, random: SeededRandom, fault: () => 'failed' | 'denied' | undefined): readonly Exchange[] {
  let nowMs = 0;
  let issued = { atMs: 0, endMs: 0 };
  const next = (life: ReturnType<typeof newTokenLife>, input: TokenInput) =>
    tokenTransition(life, input, { nowMs, random: random.next(), mayExpire: false });
  const respond = (isRenewal: boolean): TokenInput => {
    const kind = fault();
    if (kind === 'failed') return { kind };
    if (!isRenewal) {
      issued = { atMs: nowMs, endMs: nowMs + role.ttlMs };
      return { kind: 'loggedIn', value: `${nowMs}`, ttlMs: role.ttlMs, isRenewable: true };
    }
    if (kind === 'denied' || nowMs >= issued.endMs || !role.mayRenew) return { kind: 'denied' };
    issued = { ...issued, endMs: Math.min(nowMs + role.ttlMs, issued.atMs + role.maxTtlMs) };
    return { kind: 'renewed', ttlMs: 1_000 * Math.round((issued.endMs - nowMs) / 1_000), isRenewable: true };
  };
  let life = next(newTokenLife(), { kind: 'start' });
  return Array.from({ length: REQUESTS }, () => {
    // The task may restart at any time.
    if (random.next() < 0.2) {
      nowMs += (life.dueMs - nowMs) * random.next();
      life = next(life, { kind: 'start' });
    }
    nowMs = life.dueMs;
    const exchange = { atMs: nowMs, wasValid: nowMs < issued.endMs };
    const input = respond(toRenew(life) !== undefined);
    nowMs += 100 * random.next();
    life = next(life, input);
    return { ...exchange, result: input.kind };
  });
}

const pairs = <T>(items: readonly T[]): readonly (readonly [T, T])[] =>
  items.slice(1).map((item, at) => [items[at] ?? item, item]);
const isLogin = ({ result }: Exchange): boolean => result === 'loggedIn';

test('with a healthy Vault, a task never has an expired token, and each token is used for most of its life', () => {
  for (const seed of SEEDS) {
    const random = new SeededRandom(seed);
    const role = roleOf(random);
    const exchanges = simulate(role, random, () => undefined);
    const lifeMs = role.mayRenew ? role.maxTtlMs : role.ttlMs;
    const early = pairs(exchanges.filter(isLogin)).filter(([a, b]) => b.atMs - a.atMs < 0.7 * lifeMs);
    const late = exchanges.slice(1).filter(({ wasValid }) => !wasValid);
    expect({ seed, early, late }).toEqual({ seed, early: [], late: [] });
  }
});

test('the maximum lifetime of a token costs at most four more requests', () => {
  for (const seed of SEEDS) {
    const random = new SeededRandom(seed);
    const role = { ...roleOf(random), mayRenew: true };
    const logins = simulate(role, random, () => undefined).flatMap((each, at) => (isLogin(each) ? [at] : []));
    const limit = role.maxTtlMs / (0.45 * role.ttlMs) + 4;
    expect({ seed, storms: pairs(logins).filter(([a, b]) => b - a > limit) }).toEqual({ seed, storms: [] });
  }
});

test('whatever Vault does, requests keep their distance and never end', () => {
  for (const seed of SEEDS) {
    const random = new SeededRandom(seed);
    const role = { ...roleOf(random), ...(seed % 2 === 0 && { ttlMs: 1_000, maxTtlMs: 2_000 }) };
    const faults = ['failed', 'failed', 'denied', undefined] as const;
    const exchanges = simulate(role, random, () => faults[Math.floor(faults.length * random.next())]);
    const wrong = pairs(exchanges).filter(([a, b]) => {
      const gapMs = b.atMs - a.atMs;
      const isLate = !Number.isFinite(gapMs) || (a.result === 'failed' && gapMs > MAX_RETRY_MS + 100);
      return isLate || (!isLogin(a) && gapMs < REQUEST_GAP_MS);
    });
    const hasty = pairs(exchanges.filter(isLogin)).filter(([a, b]) => b.atMs - a.atMs < LOGIN_GAP_MS);
    expect({ seed, wrong, hasty }).toEqual({ seed, wrong: [], hasty: [] });
  }
});
