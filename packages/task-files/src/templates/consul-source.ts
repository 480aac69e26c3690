import type { ConsulApi } from '@steppe/client';
import type { TemplateSettings } from '@steppe/config';
import type { CatalogRequest, DataRequest } from '@steppe/template';
import { textFromBytes } from '@steppe/template';
import type { ApiSource } from './api-source.js';
import { known, PENDING, urlOf } from './api-source.js';
import { catalogSource } from './catalog-source.js';
import type { WatchedSourceDeps } from './watched-source.js';

interface KeyWire {
  readonly Key: string;
  /** Base64; `null` for an empty value. */
  readonly Value: string | null;
}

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
          const [found] = (body ?? []) as readonly KeyWire[];
          return found === undefined && request.waits ? PENDING : known(found && valueOf(found));
        },
      };
    case 'keys':
      return {
        url: urlOf(pathOf(request.prefix), { dc: request.datacenter, recurse: 'true' }),
        convert: (body) => {
          const found = (body ?? []) as readonly KeyWire[];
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
            Object.entries((body ?? {}) as Readonly<Record<string, readonly string[]>>).map(([name, tags]) => ({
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

const valueOf = ({ Value }: KeyWire): string => textFromBytes(Buffer.from(Value ?? '', 'base64'));
