import { errorMessage, isSteppeError } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { inspect } from 'node:util';
import type { GossipError } from '../errors.js';

/** Brings the errors of a member to its application: as the failure of a join, or else to `onError`. */
export class MemberErrors {
  readonly #onError: (error: unknown) => unknown;
  readonly #joins = new Set<{ conflict?: unknown }>();
  /** Every push/pull repeats a conflict, and losses can go on for long. */
  readonly #reported = new LRUCache<string, true>({ max: 64 });

  constructor(onError: (error: unknown) => unknown = warn) {
    this.#onError = onError;
  }

  report(error: unknown): void {
    if (isSteppeError(error, 'GOSSIP_NAME_TAKEN')) {
      for (const join of this.#joins) join.conflict = error;
      if (this.#joins.size > 0) return;
    }
    if (isMemberProblem(error)) {
      if (this.#reported.has(error.message)) return;
      this.#reported.set(error.message, true);
    }
    void this.#deliver(error);
  }

  async #deliver(failure: unknown): Promise<void> {
    // The handler may stop the member, so it must not run in the middle of a merge.
    await Promise.resolve();
    try {
      await this.#onError(failure);
    } catch (thrown) {
      warn(thrown);
    }
  }

  /** @throws GOSSIP_NAME_TAKEN if that is reported during the join */
  async watchJoin<T>(run: () => Promise<T>): Promise<T> {
    const join: { conflict?: unknown } = {};
    this.#joins.add(join);
    const result = await run().finally(() => this.#joins.delete(join));
    if (join.conflict !== undefined) throw join.conflict;
    return result;
  }
}

const isMemberProblem = (error: unknown): error is GossipError =>
  isSteppeError(error, 'GOSSIP_NAME_TAKEN') || isSteppeError(error, 'GOSSIP_EVENTS_LOST');

function warn(error: unknown): void {
  const type = 'GossipWarning';
  if (isMemberProblem(error)) process.emitWarning(error.message, { type, code: error.code });
  else process.emitWarning(`a listener failed: ${errorMessage(error)}`, { type, detail: inspect(error) });
}
