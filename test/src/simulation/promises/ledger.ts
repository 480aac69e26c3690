import type { Allocation, Evaluation, Job, TaskGroup } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import type { Step } from '../history.js';
import { isOnEveryNode } from '../job-file.js';
import type { Region } from '../region.js';
import { SECOND } from '../time.js';

/** A broken promise. */
export class Violation extends Error {
  readonly promise: string;

  constructor(promise: string, detail: string) {
    super(`${promise}: ${detail}`);
    this.promise = promise;
  }
}

export function expectThat(holds: boolean, promise: string, detail: string): void {
  if (!holds) throw new Violation(promise, detail);
}

/** A plan rests on a state that may be this old when it commits. */
export const PLAN_AGE_MS = 10 * SECOND;

/** Longer than the servers take to react, and shorter than `min_healthy_time`. */
export const LULL_MS = 8 * SECOND;

/** The knowledge of a user who has watched the whole run. Unlike the state, it is never collected. */
export class Ledger {
  /** By the id of a planned allocation, those that its plan stops. */
  readonly stopsBeside = new Map<string, readonly string[]>();
  /** The step in progress. */
  step: Step | undefined;
  /** By {@link versionKey}. */
  readonly versions = new Map<string, Job>();
  readonly rejectedAtMs = new Map<string, number>();
  readonly deployed = new Set<string>();
  /** Versions of which an allocation was placed. */
  readonly placed = new Set<string>();
  /** Deployed versions, and automatic reverts to them. */
  readonly stable = new Set<string>();
  /** By {@link workKey}: batch work that has succeeded, with the index at which the servers learned of it. */
  readonly finished = new Map<string, number>();
  /** Ids of allocations. An in-place update resets their health, but does not interrupt them. */
  readonly wasHealthy = new Set<string>();
  /** By the id of an allocation: when it gave up its slot. */
  readonly stoppedAtMs = new Map<string, number>();
  /** Ids of allocations for which an update has stopped a running one. */
  readonly updates = new Set<string>();
  /** Ids of allocations that were lost, or ended while their node was down. */
  readonly abandoned = new Set<string>();
  /** By the id of a node that has not been purged. */
  readonly eligibility = new Map<string, string>();
  /** By the id of a node: when it last began to take work. */
  readonly openedAtMs = new Map<string, number>();
  /** Ids of evaluations that a node has caused for a sysbatch job that had finished. */
  readonly unasked = new Set<string>();
  /** By the id of a node or job. */
  readonly changedAtMs = new Map<string, number>();
  /** By allocation name: the node with its sticky volume. */
  readonly volumes = new Map<string, string>();
  /** By allocation name: the allocation whose sticky disk awaits a replacement. */
  readonly disks = new Map<string, string>();
  /** By {@link groupKey}: how many allocations a group has had, and has wanted ever since. */
  readonly established = new Map<string, number>();
  /** By deployment and group: the health of each allocation that has joined it. */
  readonly members = new Map<string, Map<string, boolean | undefined>>();
  /** By deployment and group: when its progress deadline was last reset. */
  readonly progressAtMs = new Map<string, number>();
  /** Ids of evaluations that a user has asked for. */
  readonly requested = new Set<string>();
  /** Ids of jobs with a tagged version. */
  readonly tags = new Set<string>();
  /** By the id of an evaluation: the state on which its last plan rests. */
  readonly planned = new Map<string, { readonly state: StateSnapshot; readonly job: string }>();
  /** By the id of a blocked evaluation: its last result, which need not be stored. */
  readonly reblocked = new Map<string, Evaluation>();
  /** By node or class: the index at which it may last have gained room. */
  readonly roomIndexes = new Map<string, number>();
  /** By the key of an attachment or the id of a restart slot: when it was created. */
  readonly createdAtMs = new Map<string, number>();
  /** By the id of an allocation: when it is to ask for a restart slot again, by the polling clock. */
  readonly queuedAtMs = new Map<string, number>();
  /** By the id of an allocation: its first request for a restart slot, if it has kept asking since. */
  readonly firstRequests = new Map<string, { readonly atMs: number; readonly turn: number }>();
  /** By the line that the leader has yet to log: when its cause was stored. */
  readonly unlogged = new Map<string, number>();
  /** By the id of a node: when it has rejected plans, since this leader began to count. */
  readonly rejectionsMs = new Map<string, readonly number[]>();
  /** By the id of a node: when it was to become ineligible for its rejections. */
  readonly keptOut = new Map<string, number>();
  /** When a user last made a node eligible, or purged one. */
  enabledAtMs = 0;
  forcedGcAtMs = 0;
  /** Whether the last forced collection has met a quiet region, and nothing else has happened since. */
  isGcUndisturbed = false;
  /** The allocations that have been deleted, by id. */
  readonly collected = new Map<string, { readonly allocation: Allocation; readonly atMs: number }>();
  /** By the id of a periodic job: when it was last submitted or launched. */
  readonly launchedAtMs = new Map<string, number>();
}

/** The region as a promise sees it. */
export interface View {
  readonly region: Region;
  readonly state: StateSnapshot;
  readonly ledger: Ledger;
}

export const versionKey = (row: Pick<Allocation, 'jobId' | 'jobModifyIndex'> | Job): string =>
  `${'jobId' in row ? row.jobId : row.id}@${row.jobModifyIndex}`;

export const groupKey = (job: Job, group: TaskGroup): string => `${job.id}.${group.name}`;

export const slotKey = ({ name, nodeId, jobType }: Allocation): string =>
  isOnEveryNode({ type: jobType }) ? `${name} ${nodeId}` : name;

export const workKey = (allocation: Allocation): string => `${versionKey(allocation)} ${slotKey(allocation)}`;

/** Whether a node or job has changed so recently that a plan may not have seen it. */
export const hasJustChanged = ({ ledger, region }: View, id: string): boolean =>
  region.nowMs - (ledger.changedAtMs.get(id) ?? 0) < PLAN_AGE_MS;
