import { compareBytes, goQuote } from '@steppe/values';
import type { CatalogRequest } from '../../data/catalog-request.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoMap, GoObject, integerOf, type GoValue } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import type { TemplateContext } from '../template-context.js';
import { member, stringOrEmpty, textsByName, textsOf } from './json-members.js';
import { sortedTexts } from './nomad-service-functions.js';

const NODE = '*dependency.Node';
const NODE_SERVICE = '*dependency.CatalogNodeService';
const NODES_QUERY = /^(?:@([\w.-]+))?(?:~([\w.-]+))?$/;
const NODE_QUERY = /^([\w.-]+)?(?:@([\w.-]+))?$/;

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
      const [datacenter = '', near = ''] = parseQuery('nodes', NODES_QUERY, parts);
      const found = read({ kind: 'catalog', query: 'nodes', datacenter, near });
      const nodes = found instanceof GoList ? found.items : [];
      // With `near`, Consul has sorted them by distance.
      return new GoList(NODE, (near === '' ? sortedBy(nodes, 'Node', 'Address') : nodes).map(nodeOf));
    }),
    node: goVariadic([], 'string', (...parts) => {
      const [given, datacenter = ''] = parseQuery('node', NODE_QUERY, parts);
      const name = given ?? read({ kind: 'catalog', query: 'own name' });
      const found = typeof name === 'string' ? read({ kind: 'catalog', query: 'node', name, datacenter }) : undefined;
      return found === undefined ? null : nodeWithServices(found);
    }),
  };
}

function parseQuery(name: string, pattern: RegExp, parts: readonly string[]): readonly (string | undefined)[] {
  const match = pattern.exec(parts.join(''));
  if (match === null) throw new Error(`catalog.${name}: invalid format: ${goQuote(parts.join(''))}`);
  return match.slice(1);
}

function sortedBy(items: readonly GoValue[], first: string, second: string): readonly GoValue[] {
  const compare = (a: GoValue, b: GoValue, name: string): number =>
    compareBytes(stringOrEmpty(member(a, name)), stringOrEmpty(member(b, name)));
  return items.toSorted((a, b) => compare(a, b, first) || compare(a, b, second));
}

/** A struct whose maps and lists act as empty ones if Consul has sent none, but are `null` in JSON, like Go's nil. */
function structOf(type: string, source: GoValue, fields: Readonly<Record<string, GoValue>>): GoObject {
  const isNil = (name: string, value: GoValue): boolean =>
    (value instanceof GoMap || (value instanceof GoList && name !== 'Tags')) &&
    !(member(source, name) instanceof GoMap);
  const encoded = Object.entries(fields).map(([name, value]) => [name, isNil(name, value) ? null : value] as const);
  return new GoObject(type, fields, { json: new GoObject(type, Object.fromEntries(encoded)) });
}

const nodeOf = (node: GoValue): GoObject =>
  structOf(NODE, node, {
    ID: stringOrEmpty(member(node, 'ID')),
    Node: stringOrEmpty(member(node, 'Node')),
    Address: stringOrEmpty(member(node, 'Address')),
    Datacenter: stringOrEmpty(member(node, 'Datacenter')),
    TaggedAddresses: textsByName(member(node, 'TaggedAddresses')),
    Meta: textsByName(member(node, 'Meta')),
  });

const serviceOf = (service: GoValue): GoObject =>
  structOf(NODE_SERVICE, service, {
    ID: stringOrEmpty(member(service, 'ID')),
    Service: stringOrEmpty(member(service, 'Service')),
    Tags: sortedTexts(textsOf(member(service, 'Tags'))),
    Meta: textsByName(member(service, 'Meta')),
    Port: integerOf(member(service, 'Port')) ?? 0n,
    Address: stringOrEmpty(member(service, 'Address')),
    EnableTagOverride: member(service, 'EnableTagOverride') === true,
  });

/** For an unknown node, `Node` is nil and there are no services. */
function nodeWithServices(found: GoValue): GoObject {
  const [node, byId] = [member(found, 'Node'), member(found, 'Services')];
  const services = byId instanceof GoMap ? [...byId.entries.values()] : [];
  return structOf('*dependency.CatalogNode', found, {
    Node: node instanceof GoMap ? nodeOf(node) : null,
    Services: new GoList(NODE_SERVICE, sortedBy(services, 'Service', 'ID').map(serviceOf)),
  });
}
