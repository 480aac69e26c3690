import type { CaRequest } from './ca-request.js';
import type { CatalogRequest, ConsulParameters } from './catalog-request.js';
import type { DataRequest, VariablePlace } from './data-request.js';

/**
 * The name under which users see a request, such as `kv.block(app/host)`.
 * @param home - the task's namespace and region
 */
export function requestName(request: DataRequest | CatalogRequest | CaRequest, home: VariablePlace): string {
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
      const { filters, isConnect = false, name, near, tag } = request;
      return `health.${isConnect ? 'connect' : 'service'}(${before(tag, '.')}${name}${scopeName(request)}${after('~', near)}|${filters.join(',')})`;
    }
    case 'services':
      return `catalog.services${scopeName(request) && `(${scopeName(request)})`}`;
    case 'ca':
      return request.service === '' ? 'connect.caroots' : `connect.caleaf(${request.service})`;
    case 'catalog':
      return catalogName(request);
    case 'key':
      return `kv.${request.waits ? 'block' : 'get'}(${request.key}${scopeName(request)})`;
    case 'keys':
      return `kv.list(${request.prefix}${scopeName(request)})`;
    case 'secret':
      // Written values may be secret.
      if (request.isCertificate === true) return `vault.pki(${request.path})`;
      return `vault.${Object.keys(request.values).length === 0 && request.isEmptyWrite !== true ? 'read' : 'write'}(${request.path})`;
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
      return named('nodes', scopeName(request) + after('~', request.near));
    case 'node':
      return named('node', request.name + scopeName(request));
    case 'own name':
      return named('node', '');
  }
}

const scopeName = ({
  datacenter,
  parameters = {},
}: {
  readonly datacenter: string;
  readonly parameters?: ConsulParameters;
}): string =>
  after('@', datacenter) +
  ['partition', 'ns', 'peer', 'sameness-group'].map((name) => after(`@${name}=`, parameters[name] ?? '')).join('');

const placeName = ({ namespace, region }: VariablePlace, home: VariablePlace): string =>
  `${namespace || home.namespace}.${region || home.region}`;

const before = (text: string, sign: string): string => (text === '' ? '' : text + sign);
const after = (sign: string, text: string): string => (text === '' ? '' : sign + text);
