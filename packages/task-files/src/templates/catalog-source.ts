import type { TaskApi } from '@steppe/client';
import { decodeJson, decodeValue, JSON_OBJECT } from '@steppe/domain/decoding/internal';
import type { CatalogRequest } from '@steppe/template';
import * as v from 'valibot';
import { known, urlOf, type ConsulSource } from './api-source.js';

/** Consul has no blocking queries for datacenters, nor for the description of its agent. */
const DATACENTERS_POLL_MS = 15_000;
const OWN_NAME_POLL_MS = 300_000;
const MAX_DATACENTERS = 256;

/** Only a rule for the empty prefix, or the default policy, matches the empty name. */
export const ALL_NODES = { kind: 'node', name: '' } as const;
export const ALL_SERVICES = { kind: 'service', name: '' } as const;

// Consul sorts them by distance, which changes.
const DATACENTERS = v.pipe(v.array(v.string()), v.maxLength(MAX_DATACENTERS), v.sortItems());
const NODES = v.array(JSON_OBJECT);
const NODE = v.nullable(v.looseObject({ Node: JSON_OBJECT }));
/** Only the name: the description also has the agent's configuration. */
const AGENT = v.object({ Config: v.object({ NodeName: v.pipe(v.string(), v.nonEmpty()) }) });

/** Returns where Consul has the data of `node`, `nodes` and `datacenters`. */
export function catalogSource(request: CatalogRequest): ConsulSource {
  switch (request.query) {
    case 'datacenters':
      return {
        url: urlOf('/v1/catalog/datacenters', {}),
        pollMs: DATACENTERS_POLL_MS,
        convert: (body) => known(decodeValue(DATACENTERS, body, about('datacenters'))),
        ...(request.onlyReachable && { through: onlyReachable }),
      };
    case 'nodes':
      return {
        url: urlOf('/v1/catalog/nodes', { ...request.parameters, dc: request.datacenter, near: request.near }),
        needs: [ALL_NODES],
        convert: (body) => known(decodeValue(NODES, body, about('nodes'))),
      };
    case 'node':
      return {
        url: urlOf(`/v1/catalog/node/${encodeURIComponent(request.name)}`, {
          ...request.parameters,
          dc: request.datacenter,
        }),
        needs: [{ kind: 'node', name: request.name }, ALL_SERVICES],
        convert: (body) => known(decodeValue(NODE, body, about('the node')) ?? {}),
      };
    case 'own name':
      return {
        url: urlOf('/v1/agent/self', {}),
        pollMs: OWN_NAME_POLL_MS,
        convert: (body) => known(decodeValue(AGENT, body, about('its agent')).Config.NodeName),
      };
  }
}

/** Removes the datacenters that do not answer a query from the list of datacenters. */
const onlyReachable = (api: Pick<TaskApi, 'get'>): Pick<TaskApi, 'get'> => ({
  async get(url, options) {
    const reply = await api.get(url, options);
    if (reply.status !== 200) return reply;
    const reachable: string[] = [];
    for (const dc of decodeJson(DATACENTERS, reply.body, about('datacenters'))) {
      const probe = await api.get(urlOf('/v1/catalog/services', { dc }), options);
      if (probe.status === 200) reachable.push(dc);
    }
    // The local datacenter is always listed, so an empty result means that Consul itself is failing.
    if (reachable.length === 0) throw new Error('no datacenter of Consul responds');
    return { ...reply, body: JSON.stringify(reachable) };
  },
});

const about = (topic: string): { readonly subject: string } => ({ subject: `Consul's response about ${topic}` });
