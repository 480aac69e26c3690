import { STOPPED_FOR_UPDATE } from '@steppe/domain/internal';

/** Reasons for the desired status of an allocation, in Nomad's wording. */
export const DESCRIPTIONS = {
  notNeeded: 'alloc not needed due to job update',
  migrating: 'alloc is being migrated',
  updating: STOPPED_FOR_UPDATE,
  inPlace: 'alloc updating in-place',
  lost: 'alloc is lost since its node is down',
  unknown: 'alloc is unknown since its node is disconnected',
  reconnected: 'alloc not needed due to disconnected client reconnect',
  rescheduled: 'alloc was rescheduled because it failed',
  tainted: 'alloc not needed as node is tainted',
} as const;
