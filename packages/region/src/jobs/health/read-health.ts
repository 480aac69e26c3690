import type { Job } from '@steppe/domain';
import { isLaunchedOnly } from '@steppe/domain';
import type { Steps } from '@steppe/runtime/internal';
import { missingNodes } from '@steppe/scheduler/internal';
import type { JobRow, StateReader } from '@steppe/state';
import { NODES } from '@steppe/state';
import { childrenOf } from '../../launches/job-children.js';
import { allocationsOfJob, deploymentsOfJob, evaluationsOfJob, jobOfRow } from '../../scheduling/job-rows.js';
import { newer } from './group-tally.js';
import type { Assessment } from './job-health.js';
import { jobHealth, parentHealth } from './job-health.js';

interface HealthReading {
  readonly reader: StateReader;
  readonly nowMs: number;
  /** Called if the result depends on the nodes. */
  readonly didReadNodes: () => void;
}

/** The IDs of children sort by the second of their launch, and randomly within it. */
const MAX_COMPARED_CHILDREN = 100;

/** Derives the health of a job from the state. */
export function* readHealth(job: Job, reading: HealthReading): Steps<Assessment> {
  const { reader, nowMs, didReadNodes } = reading;
  if (isLaunchedOnly(job)) {
    const child = lastChild(reader, job);
    if (child === undefined) return { health: parentHealth(job, undefined), untilMs: Infinity };
    const { health, untilMs } = yield* readHealth(jobOfRow(reader, child), reading);
    return { health: parentHealth(job, { id: child.id, health }), untilMs };
  }
  return yield* jobHealth({
    job,
    allocations: allocationsOfJob(reader, job),
    evaluations: evaluationsOfJob(reader, job),
    deployments: deploymentsOfJob(reader, job),
    missingNodes: () => {
      didReadNodes();
      return missingNodes(reader.range(NODES), job)?.message;
    },
    nowMs,
  });
}

function lastChild(reader: StateReader, parent: Job): JobRow | undefined {
  let last: JobRow | undefined;
  let compared = 0;
  for (const child of childrenOf(reader, parent)) {
    last = newer(child, last);
    compared += 1;
    if (compared === MAX_COMPARED_CHILDREN) break;
  }
  return last;
}
