import type { CsiOperationsDeps } from './operations-deps.js';
import type { CsiOperations } from './operations.js';

export const loadCsiOperations = async (deps: CsiOperationsDeps): Promise<CsiOperations> =>
  new (await import('./operations.js')).CsiOperations(deps);
