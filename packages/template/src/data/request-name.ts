import type { CatalogRequest } from './catalog-request.js';
import type { DataRequest, VariablePlace } from './data-request.js';

/**
 * The name under which users see a request, such as `kv.block(app/host)`.
 * @param home - the task's namespace and region
 */
export function requestName(request: DataRequest | CatalogRequest, home: VariablePlace): string {
  switch (request.kind) {
    case 'variable':
      return `nomad.var.${request.waits ? 'block' : 'get'}(${request.path}@${placeName(request.at, home)})`;
    case 'variables':
      return `nomad.var.list(${request.prefix}@${placeName(request.at, home)})`;
    case 'nomad service': {
      const { choice, name, region, tag } = request;
      const chosen = choice === undefined ? '' : `:${choice.count}|${choice.key}`;
      return `nomad.service(${before(tag, '.')}${name}${after('@', region)}${chosen})`;
    }
    case 'nomad services':
      return 'nomad.services';
    case 'service': {
      const { datacenter, filters, name, near, tag } = request;
      return `health.service(${before(tag, '.')}${name}${after('@', datacenter)}${after('~', near)}|${filters.join(',')})`;
    }
    case 'services':
      return `catalog.services${request.datacenter === '' ? '' : `(@${request.datacenter})`}`;
    case 'catalog':
      return catalogName(request);
    case 'key':
      return `kv.${request.waits ? 'block' : 'get'}(${request.key}${after('@', request.datacenter)})`;
    case 'keys':
      return `kv.list(${request.prefix}${after('@', request.datacenter)})`;
    case 'secret':
      // Written values may be secret.
      if (request.isCertificate === true) return `vault.pki(${request.path})`;
      return `vault.${Object.keys(request.values).length === 0 ? 'read' : 'write'}(${request.path})`;
    case 'secrets':
      return `vault.list(${request.path})`;
    case 'file':
      return `file(${request.path})`;
  }
}

function catalogName(request: CatalogRequest): string {
  const named = (name: string, query: string): string => `catalog.${name}${query === '' ? '' : `(${query})`}`;
  switch (request.query) {
    case 'datacenters':
      return named('datacenters', '');
    case 'nodes':
      return named('nodes', after('@', request.datacenter) + after('~', request.near));
    case 'node':
      return named('node', request.name + after('@', request.datacenter));
    case 'own name':
      return named('node', '');
  }
}

const placeName = ({ namespace, region }: VariablePlace, home: VariablePlace): string =>
  `${namespace || home.namespace}.${region || home.region}`;

const before = (text: string, sign: string): string => (text === '' ? '' : text + sign);
const after = (sign: string, text: string): string => (text === '' ? '' : sign + text);
