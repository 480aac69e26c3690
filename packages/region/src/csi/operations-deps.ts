import type { Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import type { CsiPluginCalls } from './plugin-calls.js';

export interface CsiOperationsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly calls: Pick<CsiPluginCalls, 'controller' | 'controllerToEnd' | 'node'>;
}
