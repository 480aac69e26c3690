import { expect, test } from '@jest/globals';
import { interpolateClaim, unknownClaimVariables, type ClaimVariables } from './claim-variables.js';

test('a value that a job has chosen is not interpolated again', () => {
  const variables = { 'vault.role': '${node.pool}$&', 'node.pool': 'secure' } as ClaimVariables;
  expect(interpolateClaim('${vault.role}:${node.pool}:${constructor}', variables)).toBe(
    '${node.pool}$&:secure:${constructor}',
  );
});

test('unknown variables are found', () => {
  expect(unknownClaimVariables('${job.id}-${job.name}')).toEqual(['${job.name}']);
});
