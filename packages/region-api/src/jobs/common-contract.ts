import { LEADER_OF_REGION, type RouteContract } from '@steppe/http';

/** Shared by the routes that the leader answers. */
export const COMMON: Pick<RouteContract, 'commonParameters' | 'answeredBy'> = {
  commonParameters: true,
  answeredBy: LEADER_OF_REGION,
};
