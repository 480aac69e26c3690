import type { Evaluation, PlanResult } from '@steppe/domain';
import type { ExtensionContext } from '@steppe/extension';
import type { ExtensionSource } from '@steppe/extension/internal';
import type { LogFields, RecordLevel } from '@steppe/runtime';
import type { DraftPlan } from '@steppe/scheduler';
import type { Commit, ImagePiece } from '@steppe/state';
import type { ThreadPort } from '../../threads/spawn-thread.js';

/** A scheduler's request to the worker that sent the evaluation. */
export type PlannerCall =
  | { readonly method: 'submitPlan'; readonly plan: DraftPlan }
  | { readonly method: 'updateEval' | 'createEval' | 'reblockEval'; readonly evaluation: Evaluation };

/** Where a thread gets its placement rules. */
export interface ThreadRules {
  /** The rules that the server has, which the extensions must bind in the thread too. */
  readonly names: readonly string[];
  readonly extensions: readonly ExtensionSource[];
  readonly roles: ExtensionContext['roles'];
}

/** A log record of a thread. */
export interface ThreadRecord {
  readonly level: RecordLevel;
  readonly name: string;
  readonly message: string;
  readonly fields: LogFields;
}

/** Messages to a scheduler thread: the rules if there are any, a complete state, then every later commit in order. */
export type ToThread =
  | { readonly kind: 'rules'; readonly rules: ThreadRules }
  /** Starts a new state; pieces received before are discarded. */
  | { readonly kind: 'load' }
  | { readonly kind: 'piece'; readonly piece: ImagePiece }
  /** Completes the state, which has this index. */
  | { readonly kind: 'loaded'; readonly index: number }
  | { readonly kind: 'commit'; readonly commit: Commit }
  /** Processes one evaluation at a time, on a state at `index` or later. */
  | { readonly kind: 'process'; readonly evaluation: Evaluation; readonly index: number }
  | { readonly kind: 'answer'; readonly call: number; readonly result: PlanResult | undefined }
  | { readonly kind: 'refused'; readonly call: number; readonly message: string }
  | { readonly kind: 'abort'; readonly message: string };

/** Messages from a scheduler thread. Each carries the records that were logged since the previous one. */
export type FromThread = { readonly records?: readonly ThreadRecord[] } & (
  | { readonly kind: 'call'; readonly call: number; readonly ask: PlannerCall }
  | { readonly kind: 'done' }
  /** `isUnusable`: the thread could not load its rules, and processes nothing. */
  | { readonly kind: 'failed'; readonly message: string; readonly isUnusable?: boolean }
);

/** The caller's side of a scheduler thread. */
export type SchedulerThreadPort = ThreadPort<ToThread, FromThread>;
