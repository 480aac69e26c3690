import type { Allocation, Deployment, Evaluation, Job, JobKey } from '@steppe/domain';
import type { ExtensionContext } from '@steppe/extension';
import type { ExtensionSource } from '@steppe/extension/internal';
import type { LogFields, RecordLevel } from '@steppe/runtime';
import type { DraftPlan } from '@steppe/scheduler';
import type { Commit } from '@steppe/state';
import type { ImagePiece } from '@steppe/state/internal';
import type { ThreadPort } from '../../threads/spawn-thread.js';
import type { CsiPlacements } from './csi-placements.js';
import type { IngressPlace } from '../ingress-place.js';
import type { OccupancyChange } from './occupants.js';
import type { BriefResult } from './omitted-fields.js';

/** A scheduler's request to the worker that sent the evaluation. */
export type PlannerCall =
  | { readonly method: 'submitPlan'; readonly plan: DraftPlan }
  | { readonly method: 'refresh' }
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

/** The rows of the job that is evaluated. */
export interface JobState {
  /** Index of the state that they are from. */
  readonly index: number;
  readonly key: JobKey;
  /** Id of the copy that has its allocations. */
  readonly copy: number;
  /** `undefined` once the job is purged. */
  readonly job: Job | undefined;
  readonly versions: readonly Job[];
  /** The newest first. */
  readonly deployments: readonly Deployment[];
  /** The evaluations that its allocations refer to. */
  readonly followUps: readonly Evaluation[];
  /** @internal */
  readonly ingress?: IngressPlace | undefined;
}

/** The response to a plan, or to a request for the newest state. */
export interface PlanAnswer {
  readonly result?: BriefResult;
  /** Present if the plan was based on an outdated state. */
  readonly refreshed: JobState | undefined;
}

/** Messages that change the state of a scheduler thread: a complete state, then every later change in order. */
export type StateMessage =
  /** Starts a new state; pieces and occupants received before are discarded. */
  | { readonly kind: 'load' }
  | { readonly kind: 'piece'; readonly piece: ImagePiece }
  /** Completes the state, which has this index. */
  | { readonly kind: 'loaded'; readonly index: number }
  | { readonly kind: 'commit'; readonly commit: Commit }
  | { readonly kind: 'occupancy'; readonly change: OccupancyChange }
  | { readonly kind: 'csi'; readonly volumes: CsiPlacements }
  /** Changes a copy of a job's allocations, which is empty at first. */
  | {
      readonly kind: 'allocations';
      readonly copy: number;
      readonly put: readonly Allocation[];
      readonly deleted: readonly string[];
    }
  | { readonly kind: 'forget'; readonly copy: number };

/** Messages to a scheduler thread. `work` identifies one of the evaluations in progress. */
export type ToThread =
  | StateMessage
  /** The first message, if there are rules. */
  | { readonly kind: 'rules'; readonly rules: ThreadRules }
  | { readonly kind: 'process'; readonly work: number; readonly evaluation: Evaluation; readonly state: JobState }
  | { readonly kind: 'answer'; readonly call: number; readonly answer: PlanAnswer | undefined }
  | { readonly kind: 'refused'; readonly call: number; readonly message: string }
  | { readonly kind: 'abort'; readonly work: number; readonly message: string };

/** Messages from a scheduler thread. Each carries the records that were logged since the previous one. */
export type FromThread = { readonly work: number; readonly records?: readonly ThreadRecord[] } & (
  | { readonly kind: 'call'; readonly call: number; readonly ask: PlannerCall }
  | { readonly kind: 'done' }
  /** `isUnusable`: the thread could not load its rules, and processes nothing. */
  | { readonly kind: 'failed'; readonly message: string; readonly isUnusable?: boolean }
);

/** The caller's side of a scheduler thread. Its messages are private to one build: a port only passes them on. */
// oxlint-disable-next-line typescript/no-explicit-any -- a port must fit whatever the messages of a release are
export type SchedulerThreadPort = ThreadPort<any, any>;
