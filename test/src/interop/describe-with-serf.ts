import { describe } from '@jest/globals';
import { hasSerf, skipUnless } from '@steppe/testing';

/** Declares a suite that needs a real serf agent; without one, the suite is reported as skipped. */
export const describeWithSerf: (name: string, body: () => void) => void = skipUnless(
  describe,
  hasSerf,
  'serf is not installed',
);
