import type { TaskApi } from '@steppe/client';
import type { CatalogRequest } from '@steppe/template';
import { isObject } from '@steppe/values/internal';
import type { ApiSource } from './api-source.js';
import { known, urlOf } from './api-source.js';

/** Consul has no blocking queries for datacenters, nor for the description of its agent. */
const DATACENTERS_POLL_MS = 15_000;
const OWN_NAME_POLL_MS = 300_000;
const MAX_DATACENTERS = 256;

/** Returns where Consul has the data of `node`, `nodes` and `datacenters`. */
export function catalogSource(request: CatalogRequest): ApiSource {
  switch (request.query) {
    case 'datacenters':
      return {
        url: urlOf('/v1/catalog/datacenters', {}),
        pollMs: DATACENTERS_POLL_MS,
        convert: (body) => known(datacentersOf(body)),
        ...(request.onlyReachable && { through: onlyReachable }),
      };
    case 'nodes':
      return {
        url: urlOf('/v1/catalog/nodes', { dc: request.datacenter, near: request.near }),
        convert: (body) => known(Array.isArray(body) && body.every(isObject) ? body : malformed('nodes')),
      };
    case 'node':
      return {
        url: urlOf(`/v1/catalog/node/${encodeURIComponent(request.name)}`, { dc: request.datacenter }),
        convert: (body) => {
          if (body === null) return known({});
          return known(isObject(body) && isObject(body['Node']) ? body : malformed('the node'));
        },
      };
    case 'own name':
      return {
        url: urlOf('/v1/agent/self', {}),
        pollMs: OWN_NAME_POLL_MS,
        convert: (body) => {
          // Only the name: the description also has the agent's configuration.
          const name = isObject(body) && isObject(body['Config']) ? body['Config']['NodeName'] : undefined;
          return known(typeof name === 'string' && name !== '' ? name : malformed('its agent'));
        },
      };
  }
}

/** Removes the datacenters that do not answer a query from the list of datacenters. */
const onlyReachable = (api: Pick<TaskApi, 'get'>): Pick<TaskApi, 'get'> => ({
  async get(url, options) {
    const reply = await api.get(url, options);
    if (reply.status !== 200) return reply;
    const reachable: string[] = [];
    for (const dc of datacentersOf(JSON.parse(reply.body))) {
      const probe = await api.get(urlOf('/v1/catalog/services', { dc }), options);
      if (probe.status === 200) reachable.push(dc);
    }
    // The local datacenter is always listed, so an empty result means that Consul itself is failing.
    if (reachable.length === 0) throw new Error('no datacenter of Consul responds');
    return { ...reply, body: JSON.stringify(reachable) };
  },
});

function datacentersOf(body: unknown): readonly string[] {
  const isValid = Array.isArray(body) && body.length <= MAX_DATACENTERS && body.every(isText);
  // Consul sorts them by distance, which changes.
  return isValid ? body.toSorted() : malformed('datacenters');
}

const isText = (value: unknown): value is string => typeof value === 'string';

function malformed(subject: string): never {
  throw new Error(`Consul's response about ${subject} is malformed`);
}
