import { describe, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '../../namespace/namespace.js';
import { BUILT_IN_NODE_POOLS } from '../../node/node-pool.js';
import { canonicalReadJob } from '../canonical-job.js';
import { fillJob } from '../document/fill-job.js';
import type { JobDocument } from '../document/job-document.js';
import { readJobDocument } from '../document/read-job-document.js';
import { parseJobFile } from '../file/parse-job-file.js';
import { JOB_WIRE, type Job } from '../job.js';
import { EXCEPTIONS } from '../testing/exceptions.js';
import { vectorNames, vectorText } from '../testing/recorded-jobs.js';
import { jobProblems } from './job-problems.js';
import { problemText } from './problem-text.js';
import { jobWarnings, warningText } from './warnings.js';

interface Reply {
  readonly ValidationErrors?: readonly string[];
  readonly Error?: string;
  readonly Warnings?: string;
}

const sources = new Set(vectorNames('hcl'));

function documentOf(name: string): JobDocument {
  if (!sources.has(name)) return readJobDocument(JSON.parse(vectorText(name, 'job')));
  const { job, error } = parseJobFile(vectorText(name, 'hcl'));
  if (job === undefined) throw new Error(error);
  return job as JobDocument;
}

/** The reply of a server without any optional features. */
function validate(job: Job): Reply {
  const namespace = job.namespace === 'default' ? { ...NAMESPACE_WIRE.empty, name: job.namespace } : undefined;
  const surroundings = { namespace, hasNodePool: BUILT_IN_NODE_POOLS.includes(job.nodePool) };
  const problems = jobProblems(job, { maxPriority: 100, surroundings });
  const warnings = warningText(jobWarnings(job, { memoryOversubscription: false }));
  return {
    ...(problems.length === 0 ? {} : { ValidationErrors: problems, Error: problemText(problems) }),
    ...(warnings === '' ? {} : { Warnings: warnings }),
  };
}

describe('reports the recorded problems of a job', () => {
  const names = vectorNames('validate.json').filter((name) => !EXCEPTIONS.has(`${name}.validate.json`));

  test.each(names)('%s', (name) => {
    const { DriverConfigValidated: _, ...expected } = JSON.parse(vectorText(name, 'validate.json'));
    const job = canonicalReadJob(JOB_WIRE.decode(fillJob(documentOf(name)), 'Job'), { priority: 50, region: 'global' });
    expect(validate(job)).toEqual(expected);
  });
});
