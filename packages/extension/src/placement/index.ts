export { PlacementRule } from './placement-rule.js';
export type { PlacementCandidate } from '@steppe/scheduler';
