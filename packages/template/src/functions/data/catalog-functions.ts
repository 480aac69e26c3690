import type { CatalogRequest } from '../../data/catalog-request.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoMap, type GoObject, type GoValue } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import type { TemplateContext } from '../template-context.js';
import { parseConsulQuery } from './consul-query.js';
import {
  boolFields,
  intFields,
  itemsOf,
  mapFields,
  sortedBy,
  stringFields,
  structOf,
  tagsOf,
} from './consul-structs.js';
import { member, textsOf } from './json-members.js';
import { sortedTexts } from './nomad-service-functions.js';

const NODE = '*dependency.Node';
const NODE_SERVICE = '*dependency.CatalogNodeService';
const NODES_QUERY = /^(?<query>[?@][^~]+)?(?:~(?<near>[\w.-]+))?$/;
const NODE_QUERY = /^(?<query>[\w.-]*(?:[?@].+)?)$/;

/** Functions for the nodes and datacenters of Consul. */
export function catalogFunctions({ catalog }: Pick<TemplateContext, 'catalog'>): GoFunctions {
  /** @returns `undefined` until the data has arrived */
  const read = (request: CatalogRequest): GoValue => {
    if (catalog === undefined) throw new Error("Consul's catalog is not available");
    const found = catalog(request);
    return found === undefined ? undefined : fromJson(found, { integers: true });
  };
  return {
    datacenters: goVariadic([], 'bool', (...flags) => {
      if (flags.length > 1) {
        throw new Error(`datacenters: wrong number of arguments, expected 0 or 1, but got ${flags.length}`);
      }
      return sortedTexts(textsOf(read({ kind: 'catalog', query: 'datacenters', onlyReachable: flags[0] ?? false })));
    }),
    nodes: goVariadic([], 'string', (...parts) => {
      const query = parseConsulQuery('catalog.nodes', parts.join(''), NODES_QUERY);
      const { near = '' } = query.parts;
      const nodes = itemsOf(read({ kind: 'catalog', query: 'nodes', ...query.scope, near })).map(nodeOf);
      // With `near`, Consul has sorted them by distance.
      return new GoList(NODE, near === '' ? sortedBy(nodes, 'Node', 'Address') : nodes);
    }),
    node: goVariadic([], 'string', (...parts) => {
      const { subject, scope } = parseConsulQuery('catalog.node', parts.join(''), NODE_QUERY);
      const name = subject || read({ kind: 'catalog', query: 'own name' });
      const found = typeof name === 'string' ? read({ kind: 'catalog', query: 'node', name, ...scope }) : undefined;
      return found === undefined ? null : nodeWithServices(found);
    }),
  };
}

const nodeOf = (node: GoValue): GoObject =>
  structOf(NODE, {
    ...stringFields(node, 'ID', 'Node', 'Address', 'Datacenter'),
    ...mapFields(node, 'TaggedAddresses', 'Meta'),
  });

const serviceOf = (service: GoValue): GoObject =>
  structOf(NODE_SERVICE, {
    ...stringFields(service, 'ID', 'Service'),
    Tags: tagsOf(member(service, 'Tags')),
    ...mapFields(service, 'Meta'),
    ...intFields(service, 'Port'),
    ...stringFields(service, 'Address'),
    ...boolFields(service, 'EnableTagOverride'),
  });

/** For an unknown node, `Node` and `Services` are nil. */
function nodeWithServices(found: GoValue): GoObject {
  const [node, byId] = [member(found, 'Node'), member(found, 'Services')];
  const services = byId instanceof GoMap ? Array.from(byId.entries.values(), serviceOf) : [];
  const fields = {
    Node: node instanceof GoMap ? nodeOf(node) : null,
    Services: new GoList(NODE_SERVICE, sortedBy(services, 'Service', 'ID')),
  };
  return structOf('*dependency.CatalogNode', fields, fields.Node === null ? { ...fields, Services: null } : fields);
}
