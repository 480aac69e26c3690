// Decodes the reply of `/v1/jobs/health`, and selects the jobs that need attention.
import { lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { untrusted } from './untrusted-json.js';

export interface UnhealthyJob {
  readonly namespace: string;
  readonly id: string;
  readonly status: string;
  /** The reason may quote output. */
  readonly reason: string;
  /** Servers of Steppe 0.6.0 do not report the cause. */
  readonly cause?: HealthRow['Cause'];
  readonly volume?: AbsentVolume | undefined;
  /** Whether the job runs allocations itself, or how its children are launched. */
  readonly launch: 'direct' | 'periodic' | 'dispatch';
}

/** A volume on a node that its job cannot use. */
export type AbsentVolume = v.InferOutput<typeof VOLUME>;

const { text } = untrusted;
const VOLUME = lenient.object({ ID: text, NodeID: text, NodeStatus: text });
const CRASH = lenient.object({ Group: text, Task: text, Kind: text, Reason: text, Summary: text, Time: text });
const CRASHES = lenient.object({ Count: untrusted.number, Since: text, Recent: untrusted.list(CRASH) });
const JOB = lenient.object({
  Namespace: text,
  ID: text,
  ParentID: text,
  Status: text,
  Reason: text,
  Cause: v.optional(lenient.object({ Kind: text, Summary: text })),
  Crashes: v.optional(CRASHES),
  Task: text,
  Volume: v.optional(VOLUME),
  AllocID: text,
  ChildID: text,
  DeploymentID: text,
  Group: text,
  Since: text,
  Periodic: lenient.flag,
  SubmitTime: untrusted.number,
});
export const HEALTH_ROWS = v.array(JOB, 'the response is not a list');

/** The health of a job. */
export type HealthRow = v.InferOutput<typeof JOB>;

function launchOf({ Periodic, ChildID }: HealthRow): UnhealthyJob['launch'] {
  if (Periodic) return 'periodic';
  return ChildID === '' ? 'direct' : 'dispatch';
}

export const unhealthyIn = (rows: readonly HealthRow[]): readonly UnhealthyJob[] =>
  rows
    // A parent has the health of its last run, and earlier runs no longer matter.
    .filter((job) => job.ParentID === '' && job.Status !== 'healthy')
    // A deployment names a task only if a check of it does not pass.
    .filter((job) => job.Status !== 'deploying' || job.Task !== '')
    .map((job) => ({
      namespace: job.Namespace,
      id: job.ID,
      status: job.Status,
      reason: job.Reason,
      cause: job.Cause,
      volume: job.Volume,
      launch: launchOf(job),
    }));
