/** What is wrong with a value of the option `strict`, which may only confirm that extensions are checked. */
export const strictProblem = (strict: unknown): string | undefined =>
  strict === undefined || strict === null || strict === true
    ? undefined
    : 'strict can only be true, because the mistakes of extensions are always errors; remove it, and fix what `steppe agent -check-extensions` reports';
