import { expect, test } from '@jest/globals';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { evaluationLabels } from './evaluation-labels.js';

test.each([
  ['web', 'web'],
  ['team/dispatcher', 'team/dispatcher'],
  ['render/dispatch-1700000000-035ee1b1', 'render'],
  ['nightly/periodic-1700000000', 'nightly'],
  ['render/dispatch-1700000000-035ee1b1/periodic-1700000060', 'render'],
])('an evaluation of %s is measured as job %s', (jobId, job) => {
  expect(evaluationLabels({ ...EVALUATION_WIRE.empty, jobId })).toMatchObject({ job });
});
