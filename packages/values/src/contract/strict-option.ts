/** Checks the value of the option `strict`, which cannot turn the checks of extensions off. */
export const strictProblem = (strict: unknown): string | undefined =>
  strict === undefined || strict === null || strict === true
    ? undefined
    : 'strict can only be true, because the mistakes of extensions are always errors; remove it, and fix what `steppe agent -check-extensions` reports';
