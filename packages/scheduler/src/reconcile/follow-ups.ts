import type { Allocation, Evaluation, EvaluationTrigger } from '@steppe/domain';
import type { Random } from '@steppe/runtime';
import { followUpEvaluation } from '../evaluation/follow-up-evaluation.js';

/** Failed allocations that are due within this window share one follow-up. */
const WINDOW_MS = 5_000;

/** Delayed evaluations requested by all attempts of one evaluation, so that later attempts reuse those of earlier ones. */
export class FollowUps {
  readonly #evaluation: Evaluation;
  readonly #random: Random;
  readonly #nowMs: number;
  readonly #all: Evaluation[] = [];
  readonly #taken = new Set<string>();

  constructor(evaluation: Evaluation, { random, nowMs }: { readonly random: Random; readonly nowMs: number }) {
    this.#evaluation = evaluation;
    this.#random = random;
    this.#nowMs = nowMs;
  }

  /** Schedules the replacement of failed allocations. @returns id of the follow-up evaluation */
  reschedule(dueMs: number): string {
    return this.#scheduleAt(dueMs, 'alloc-reschedule', 'created for delayed rescheduling', WINDOW_MS);
  }

  /** Schedules the expiry of a disconnect window. */
  disconnect(dueMs: number): string {
    return this.#scheduleAt(dueMs, 'max-disconnect-timeout', 'created for delayed disconnect timeout');
  }

  /** Schedules the replacement of lost allocations for the time when their node has stopped them. */
  selfStop(dueMs: number): string {
    return this.#scheduleAt(dueMs, 'alloc-failure', 'created for delayed rescheduling');
  }

  /**
   * Takes the follow-ups that have not been taken yet. The replacement of an allocation needs none if the plan has stopped it.
   * @param placed - the allocations that the plan writes
   */
  take(placed: readonly Allocation[]): readonly Evaluation[] {
    const named = new Set(placed.map(({ followupEvalId }) => followupEvalId));
    const fresh = this.#all.filter(
      ({ id, triggeredBy }) => !this.#taken.has(id) && (triggeredBy !== 'alloc-reschedule' || named.has(id)),
    );
    for (const { id } of fresh) this.#taken.add(id);
    return fresh;
  }

  #scheduleAt(dueMs: number, triggeredBy: EvaluationTrigger, statusDescription: string, windowMs = 0): string {
    const known = this.#all.find(
      (each) => each.triggeredBy === triggeredBy && dueMs >= each.waitUntilMs && dueMs - each.waitUntilMs <= windowMs,
    );
    if (known !== undefined) return known.id;
    const followUp = followUpEvaluation(this.#evaluation, {
      id: this.#random.uuid(),
      triggeredBy,
      statusDescription,
      waitUntilMs: dueMs,
      nowMs: this.#nowMs,
    });
    this.#all.push(followUp);
    return followUp.id;
  }
}
