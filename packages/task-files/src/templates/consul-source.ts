import type { ConsulApi } from '@steppe/client';
import type { TemplateSettings } from '@steppe/config';
import { decodeValue, jsonMap, lenient } from '@steppe/domain/decoding/internal';
import { textFromBytes, type CatalogRequest, type DataRequest } from '@steppe/template';
import * as v from 'valibot';
import { goList, known, PENDING, RESPONSE, urlOf, type ApiSource } from './api-source.js';
import { catalogSource } from './catalog-source.js';
import type { WatchedSourceDeps } from './watched-source.js';

const KEY = v.object({
  Key: lenient.text,
  /** Base64; `null` for an empty value. */
  Value: v.nullish(v.string()),
});
const KEYS = goList(KEY);
const TAGS_BY_SERVICE = v.nullish(jsonMap(goList(v.string())), {});

/** How templates query Consul. */
export type ConsulAccess = Pick<WatchedSourceDeps, 'api' | 'token'> & {
  readonly consistency: string;
  readonly retry: TemplateSettings['consulRetry'];
};

export const consulAccess = (api: ConsulApi, settings: TemplateSettings): ConsulAccess => ({
  api,
  // Tasks have no tokens of their own in Consul.
  token: () => (settings.useClientConsulToken ? api.token : undefined),
  retry: settings.consulRetry,
  consistency: settings.maxStaleMs === 0 ? '' : `&stale&max_stale=${settings.maxStaleMs}ms`,
});

/** Returns where data of Consul comes from; `undefined` for other data. */
export function consulSource(request: DataRequest | CatalogRequest): ApiSource | undefined {
  switch (request.kind) {
    case 'catalog':
      return catalogSource(request);
    case 'key':
      return {
        url: urlOf(pathOf(request.key), { dc: request.datacenter }),
        convert: (body) => {
          const [found] = decodeValue(KEYS, body, RESPONSE);
          return found === undefined && request.waits ? PENDING : known(found && valueOf(found));
        },
      };
    case 'keys':
      return {
        url: urlOf(pathOf(request.prefix), { dc: request.datacenter, recurse: 'true' }),
        convert: (body) => {
          const found = decodeValue(KEYS, body, RESPONSE);
          if (found.length === 0 && request.waits) return PENDING;
          return known(found.map((each) => ({ key: each.Key, value: valueOf(each) })));
        },
      };
    case 'service': {
      const { datacenter, name, near, tag } = request;
      return {
        url: urlOf(`/v1/health/service/${encodeURIComponent(name)}`, { dc: datacenter, near, tag }),
        convert: (body) => known(body ?? []),
      };
    }
    case 'services':
      return {
        url: urlOf('/v1/catalog/services', { dc: request.datacenter }),
        convert: (body) =>
          known(
            Object.entries(decodeValue(TAGS_BY_SERVICE, body, RESPONSE)).map(([name, tags]) => ({
              name,
              tags,
            })),
          ),
      };
    default:
      return undefined;
  }
}

const pathOf = (key: string): string => `/v1/kv/${key.split('/').map(encodeURIComponent).join('/')}`;

const valueOf = ({ Value }: v.InferOutput<typeof KEY>): string => textFromBytes(Buffer.from(Value ?? '', 'base64'));
