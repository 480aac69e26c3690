import { shellWord } from '@steppe/command-line';
import { CRASH_SERIES_MS } from '@steppe/domain/apps/internal';
import { goQuote } from '@steppe/values';
import type { HealthRow } from '../facts/job-health-rows.js';
import { namespacedSubject } from '../subject.js';
import { operand, type Check, type Finding } from './check.js';

const REMEDY =
  '`steppe job logs -namespace=NAMESPACE JOB` shows its output. For an app, `steppe app status` lists the recent crashes.';

const MEMORY_REMEDY =
  'Raise `memory` in the settings of the app, or in the resources of the task, unless it has a leak.';

const minuteOf = (time: string): string => `${time.slice(0, 10)} ${time.slice(11, 16)} UTC`;

function findingsOf({ Namespace, ID, Crashes }: HealthRow, nowMs: number): readonly Finding[] {
  const [last] = Crashes?.Recent ?? [];
  if (Crashes === undefined || last === undefined || !(nowMs - Date.parse(last.Time) < CRASH_SERIES_MS)) return [];
  const often = Crashes.Count === 1 ? '' : ` ${Crashes.Count} times since ${minuteOf(Crashes.Since)}, last`;
  const lead = `It has crashed${often} at ${minuteOf(last.Time)}. Task ${goQuote(last.Task)} of group ${goQuote(last.Group)}`;
  return [
    {
      // The job may well be healthy again, so a crash does not affect the exit code.
      severity: 'info',
      kind: last.Kind,
      subject: namespacedSubject('job', Namespace, ID),
      cause: `${lead}: ${last.Summary}`,
      causeWithOutput: `${lead}: ${last.Reason}`,
      remedy: last.Kind === 'oom' ? MEMORY_REMEDY : REMEDY,
      values: { NAMESPACE: shellWord(Namespace), JOB: operand(ID) },
    },
  ];
}

/** Finds the jobs that have crashed lately. */
export const CRASH_CHECK: Check = {
  id: 'jobs.crashes',
  // If no job can be read, the other checks of jobs say so.
  applies: ({ region }) => 'value' in region.jobs,
  judge: ({ region, nowMs }) => (region.jobHealth ?? []).flatMap((job) => findingsOf(job, nowMs)),
};
