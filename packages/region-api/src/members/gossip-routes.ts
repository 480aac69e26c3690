import { msToNanoseconds } from '@steppe/domain';
import type { Membership, SuspicionRecord } from '@steppe/gossip';
import type { HttpRouteContribution } from '@steppe/http';
import { defineRoute, json } from '@steppe/http';
import { TEXT } from '@steppe/http/schema';
import { GOSSIP } from './schemas.js';

/**
 * `GET /v1/agent/gossip`, specific to Steppe: the failure detector's data about each member, as seen by this server.
 */
export class GossipRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(membership: () => Membership) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/gossip',
        methods: ['GET'],
        summary: 'List the round-trip time and suspicions of each member, as seen by this server.',
        describes: {
          query: { node: { ...TEXT, description: 'Returns only the member with this name.' } },
          reply: GOSSIP,
        },
        role: { needs: 'server', otherwise: 'ROLE_MISSING' },
        acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
        parameters: (query) => query.get('node'),
        handle: ({ parameters: node }) => {
          const pool = membership();
          const members = pool.members().filter(({ name }) => node === '' || name === node);
          return json({
            HealthScore: Number(pool.stats()['health_score']),
            Members: members.map(({ name, status }) => ({
              Name: name,
              RTT: encodeRtt(pool.rttMs(name)),
              Status: status,
              Suspicions: pool.suspicions(name).map(encodeSuspicion),
            })),
          });
        },
      }),
    ];
  }
}

/** Nanoseconds, like all durations of the API; `null` if unknown. */
const encodeRtt = (ms: number | undefined) => (ms === undefined ? null : msToNanoseconds(ms));

const encodeSuspicion = ({ accusers, incarnation, outcome, since, endedAt }: SuspicionRecord) => ({
  Accusers: accusers.map(({ name, at }) => ({ At: new Date(at).toISOString(), Name: name })),
  EndedAt: endedAt === undefined ? null : new Date(endedAt).toISOString(),
  Incarnation: incarnation,
  Outcome: outcome,
  Since: new Date(since).toISOString(),
});
