import { token } from '@steppe/runtime/di';
import type * as scheduler from '@steppe/scheduler';

/**
 * Contribution point: filters and scores nodes for the built-in schedulers. To run in the scheduler threads, a rule may
 * inject only `Clock`, `Random`, `Logger` and what its own extension binds.
 */
export type PlacementRule = scheduler.PlacementRule;
export const PlacementRule = token<scheduler.PlacementRule>('@steppe/extension/PlacementRule');
