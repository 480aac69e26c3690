import { shorten, SteppeError } from '@steppe/values';
import { CHECKS } from './checks/all-checks.js';

/** @throws FLAG_INVALID for a name that selects no check, or if no check remains */
export function skippedChecks(values: readonly string[]): ReadonlySet<string> {
  const ids = CHECKS.map(({ id }) => id);
  const names = values.flatMap((value) => value.split(',').map((name) => name.trim())).filter((name) => name !== '');
  const skipped = new Set(
    names.flatMap((name) => {
      const selected = ids.filter((id) => id === name || id.startsWith(`${name}.`));
      if (selected.length > 0) return selected;
      throw invalidFlag(`-skip: there is no check "${shorten(name)}". The checks are ${ids.join(', ')}`);
    }),
  );
  if (skipped.size === ids.length) throw invalidFlag('-skip leaves no check to run');
  return skipped;
}

const invalidFlag = (message: string): SteppeError => new SteppeError({ code: 'FLAG_INVALID', flag: 'skip' }, message);
