// Runs before each test file. The tests in `test/` compare every JSON response with the description of its route.
import { fileURLToPath } from 'node:url';
import { expect } from '@jest/globals';

if (expect.getState().testPath.startsWith(fileURLToPath(new URL('../../test/', import.meta.url)))) {
  await import('../../test/src/openapi/check-responses.ts');
}
