import { defineRoute, type HttpRouteContribution } from '@steppe/http';
import { JSON_HEADERS, type MountedRoutes } from '@steppe/http/internal';
import { ANYTHING, mapOf } from '@steppe/http/schema';
import { encodeJson } from '@steppe/values';
import { apiDocument } from '../api/api-document.js';

/** `/v1/openapi.json`: describes all routes of the agent, including those of extensions. */
export class OpenApiRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #mounted: MountedRoutes;
  #document: Uint8Array | undefined;

  constructor(mounted: MountedRoutes) {
    this.#mounted = mounted;
    this.routes = [
      defineRoute({
        path: '/v1/openapi.json',
        methods: ['GET'],
        summary: 'Describe the API.',
        describes: { reply: mapOf(ANYTHING) },
        acl: undefined,
        handle: () => ({ kind: 'bytes', status: 200, body: this.#encoded(), headers: JSON_HEADERS, isShared: true }),
      }),
    ];
  }

  #encoded(): Uint8Array {
    this.#document ??= Buffer.from(encodeJson(apiDocument(this.#mounted.routes)));
    return this.#document;
  }
}
