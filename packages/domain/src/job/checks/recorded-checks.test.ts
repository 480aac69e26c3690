import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { canonicalReadJob } from '../canonical-job.js';
import { fillJob } from '../document/fill-job.js';
import { readJobDocument } from '../document/read-job-document.js';
import { JOB_WIRE } from '../job.js';
import { jobProblems } from './job-problems.js';
import { jobWarnings, warningText } from './warnings.js';

/** A small job with several errors, and Nomad's recorded reply to `/v1/validate/job`. */
interface RecordedCheck {
  readonly Job: object;
  readonly ValidationErrors: readonly string[];
  readonly Warnings: string;
}

const FILE = new URL('../../../test/job-checks/recorded.json', import.meta.url);
const recorded = JSON.parse(readFileSync(FILE, 'utf8')) as readonly RecordedCheck[];

/** Differences from a minimal job with one task. */
const shortly = ({ Job }: RecordedCheck): string =>
  JSON.stringify(Job)
    .replace('{"ID":"x","TaskGroups":[{"Name":"g",', '')
    .replace('{"Name":"t","Driver":"raw_exec","Config":{"command":"a"}', '{…')
    .slice(0, 150);

describe('reports several problems and warnings in the order and wording of Nomad', () => {
  test.each(recorded.map((check) => [shortly(check), check] as const))('%s', (_, check) => {
    const given = JOB_WIRE.decode(fillJob(readJobDocument(check.Job)), 'Job');
    const job = canonicalReadJob(given, { priority: 50, region: 'global' });
    expect({
      ValidationErrors: jobProblems(job, { maxPriority: 100 }),
      Warnings: warningText(jobWarnings(job, { memoryOversubscription: false })),
    }).toEqual({ ValidationErrors: check.ValidationErrors, Warnings: check.Warnings });
  });
});
