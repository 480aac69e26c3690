import { goQuote } from '@steppe/values';
import type { Job } from '../job.js';
import { placementProblems } from './constraints.js';
import { groupProblems } from './group.js';
import { parameterProblems, periodicProblems } from './launches.js';
import { partProblems, repeatedNames } from './problem-text.js';
import { CHOICES } from '../choices.js';

const TYPES: ReadonlySet<string> = new Set(CHOICES.jobType);
const CORE_TYPE = '_core';
const MAX_DESCRIPTION = 1_000;

/** Problems with a job that do not depend on the server. */
export function ownProblems(job: Job): readonly string[] {
  const { datacenters, taskGroups, periodic, parameterized } = job;
  // Its groups have the defaults of this type.
  const typed = { ...job, type: job.type || 'service' };
  return [
    ...(job.region === '' ? ['Missing job region'] : []),
    ...identifierProblems(job),
    ...typeProblems(job.type),
    ...(datacenters.includes('') ? ['Job datacenter must be non-empty string'] : []),
    ...(taskGroups.length === 0 ? ['Missing job task groups'] : []),
    ...placementProblems(job, job.type),
    ...descriptionProblems(job),
    ...groupNameProblems(job),
    ...taskGroups.flatMap((group) =>
      partProblems(`Task group ${group.name} validation failed: `, groupProblems(group, typed)),
    ),
    ...(periodic === undefined ? [] : periodicProblems(periodic, job.type)),
    ...(parameterized === undefined ? [] : parameterProblems(parameterized, job.type)),
  ];
}

function identifierProblems({ id, name }: Job): readonly string[] {
  const problems: string[] = [];
  if (id === '') problems.push('Missing job ID');
  if (id.includes(' ')) problems.push('Job ID contains a space');
  if (id.includes('\0')) problems.push('Job ID contains a null character');
  // API paths cannot contain these names.
  if (id === '.' || id === '..') problems.push(`Job ID cannot be ${goQuote(id)}`);
  if (name === '') problems.push('Missing job name');
  if (name.includes('\0')) problems.push('Job Name contains a null character');
  return problems;
}

function typeProblems(type: string): readonly string[] {
  if (type === '') return ['Missing job type'];
  if (type === CORE_TYPE) return ['job type cannot be core'];
  return TYPES.has(type) ? [] : [`Invalid job type: ${goQuote(type)}`];
}

function descriptionProblems({ ui, versionTag }: Job): readonly string[] {
  const ofUi = ui?.description.length ?? 0;
  const ofTag = versionTag?.description.length ?? 0;
  const problems: string[] = [];
  if (ofUi > MAX_DESCRIPTION) {
    problems.push(`UI description must be under ${MAX_DESCRIPTION} characters, currently ${ofUi}`);
  }
  if (ofTag > MAX_DESCRIPTION) {
    problems.push(`Tagged version description must be under ${MAX_DESCRIPTION} characters, currently ${ofTag}`);
  }
  return problems;
}

function groupNameProblems({ type, taskGroups }: Job): readonly string[] {
  return [
    ...taskGroups.flatMap(({ name }, index) => (name === '' ? [`Job task group ${index + 1} missing name`] : [])),
    ...repeatedNames(taskGroups.map(({ name }) => name))
      .filter(({ name }) => name !== '')
      .map(({ name, first, place }) => `Job task group ${place} redefines '${name}' from group ${first}`),
    ...taskGroups.flatMap(({ name, count = 1, shutdownDelayMs }) => [
      ...(shutdownDelayMs < 0 ? ['ShutdownDelay must be a positive value'] : []),
      ...(type === 'system' && count > 1
        ? [`Job task group ${name} has count ${count}. Count cannot exceed 1 with system scheduler`]
        : []),
    ]),
  ];
}
