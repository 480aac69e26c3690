/**
 * Services of tasks: their addresses and their registration; the health of allocations.
 * @packageDocumentation
 */
export type { OfferedService } from './registration/offered-service.js';
export type { ServiceAddress, ServicePlaces } from './registration/service-address.js';
export type { FollowedServices, ServiceFollower } from './registration/service-follower.js';
