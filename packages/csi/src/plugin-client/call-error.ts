import type { CsiFailure } from '@steppe/domain/csi/internal';

/** A failed call to a plugin. It contains no secrets. */
export class CsiCallError extends Error {
  override readonly name = 'CsiCallError';
  readonly failure: CsiFailure;

  constructor(method: string, failure: CsiFailure) {
    super(`${method}: ${failure.code}: ${failure.message}`);
    this.failure = failure;
  }
}
