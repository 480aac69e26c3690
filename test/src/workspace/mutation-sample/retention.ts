// The code that `mutate.system.test.ts` mutates. Its test has gaps on purpose.
export const LIMITS = { copies: 2 };

export function isExpired(copies: number): boolean {
  return copies > LIMITS.copies;
}

export function isEmpty(copies: number): boolean {
  return copies === 0;
}
