import { encodeMember, JsonSnapshot } from '@steppe/domain';
import type { HttpRouteContribution } from '@steppe/http';
import { ANY_SERVER, defineRoute, json, whenReady } from '@steppe/http';
import type { ClusterView, MembersView } from '../shared/cluster-view.js';
import { readOptions } from '../shared/read-options.js';
import { MEMBERS } from './schemas.js';

/** `GET /v1/agent/members`: the gossip pool as one server sees it. */
export class MembersRoutes implements HttpRouteContribution {
  readonly #view: () => ClusterView;
  /** Encoded again only when the pool changes. */
  readonly #encoded = new WeakMap<MembersView, JsonSnapshot>();

  constructor(view: () => ClusterView) {
    this.#view = view;
  }

  readonly routes = [
    defineRoute({
      path: '/v1/agent/members',
      methods: ['GET'],
      summary: 'List the members of the gossip pool, as seen by the answering server.',
      describes: { reply: MEMBERS },
      commonParameters: true,
      answeredBy: ANY_SERVER,
      acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
      handle: (request) => whenReady(this.#view().members(readOptions(request)), (view) => json(this.#encode(view))),
    }),
  ];

  #encode(view: MembersView): JsonSnapshot {
    const known = this.#encoded.get(view);
    if (known !== undefined) return known;
    const snapshot = new JsonSnapshot({
      Members: view.members.map(encodeMember),
      ServerDC: view.serverDatacenter,
      ServerName: view.serverName,
      ServerRegion: view.serverRegion,
    });
    this.#encoded.set(view, snapshot);
    return snapshot;
  }
}
