import type { AnsweredBy, HttpRouteContribution } from '@steppe/http';
import { ANY_SERVER, defineRoute, json, SERVER_OF_REGION } from '@steppe/http';
import type { JsonSchema } from '@steppe/http/schema';
import { listOf, TEXT } from '@steppe/http/schema';
import type { ClusterView, ReadOptions } from '../shared/cluster-view.js';
import { readOptions } from '../shared/read-options.js';

/** `GET /v1/status/leader`, `/v1/status/peers` and `/v1/regions`: open to all callers, even with an invalid token. */
export class StatusRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(view: () => ClusterView) {
    const open = (
      path: string,
      summary: string,
      { answeredBy, reply }: { readonly answeredBy: AnsweredBy; readonly reply: JsonSchema },
      read: (options: ReadOptions) => Promise<unknown>,
    ) =>
      defineRoute({
        path,
        methods: ['GET'],
        summary,
        describes: { reply },
        commonParameters: true,
        answeredBy,
        acl: undefined,
        handle: async (request) => json(await read(readOptions(request))),
      });
    this.routes = [
      open(
        '/v1/status/leader',
        'Read the RPC address of the leader.',
        { answeredBy: SERVER_OF_REGION, reply: TEXT },
        (options) => view().leader(options),
      ),
      open(
        '/v1/status/peers',
        'List the RPC addresses of the servers in the region.',
        { answeredBy: SERVER_OF_REGION, reply: listOf(TEXT) },
        (options) => view().peers(options),
      ),
      open(
        '/v1/regions',
        'List the regions with an alive server.',
        { answeredBy: ANY_SERVER, reply: listOf(TEXT) },
        (options) => view().regions(options),
      ),
    ];
  }
}
