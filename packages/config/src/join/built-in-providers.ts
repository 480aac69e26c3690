import { patternOrProblem } from '@steppe/values';
import type { JoinSettings } from './join-query.js';

interface ProviderSchema {
  /** The keys whose values may be shown. */
  readonly publicKeys: readonly string[];
  readonly secretKeys: readonly string[];
  problem(settings: JoinSettings): string | undefined;
  warning?(settings: JoinSettings): string | undefined;
}

const AWS: ProviderSchema = {
  publicKeys: ['tag_key', 'tag_value', 'region', 'addr_type', 'endpoint', 'service', 'ecs_cluster', 'ecs_family'],
  secretKeys: ['access_key_id', 'secret_access_key', 'session_token'],
  problem(settings) {
    const { tag_key: key, tag_value: value, service = 'ec2', region = '' } = settings;
    if (key === undefined || value === undefined) return 'provider=aws needs tag_key and tag_value';
    if (service !== 'ec2' && service !== 'ecs') return 'service must be ec2 or ecs';
    if (!/^[a-z\d-]*$/.test(region)) return 'region must be a name such as eu-west-1';
    if ('session_token' in settings && !('access_key_id' in settings)) return 'session_token needs access_key_id';
    return pairProblem(settings, 'access_key_id', 'secret_access_key') ?? endpointProblem(settings);
  },
  warning({ addr_type: type = 'private_v4', service, ecs_cluster: cluster, ecs_family: family }) {
    const types = service === 'ecs' ? ['private_v4'] : ['private_v4', 'public_v4', 'public_v6'];
    if (!types.includes(type)) return `addr_type is not ${types.join(' or ')}, so it counts as private_v4`;
    return service !== 'ecs' && (cluster ?? family) ? 'ecs_cluster and ecs_family need service=ecs' : undefined;
  },
};

const GCE: ProviderSchema = {
  publicKeys: ['tag_value', 'label_key', 'label_value', 'project_name', 'zone_pattern', 'credentials_file', 'endpoint'],
  secretKeys: [],
  problem(settings) {
    const { tag_value: tag, label_key: label, zone_pattern: zones } = settings;
    if ((tag ?? label) === undefined) return 'provider=gce needs tag_value, or label_key and label_value';
    const pattern = zones === undefined ? undefined : patternOrProblem(zones);
    if (typeof pattern === 'string') return 'zone_pattern is not a regular expression';
    return pairProblem(settings, 'label_key', 'label_value') ?? endpointProblem(settings);
  },
};

/** What a configuration can check without loading the providers. */
export const BUILT_IN_PROVIDERS: ReadonlyMap<string, ProviderSchema> = new Map([
  ['aws', AWS],
  ['gce', GCE],
]);

const pairProblem = (settings: JoinSettings, a: string, b: string): string | undefined =>
  Object.hasOwn(settings, a) === Object.hasOwn(settings, b) ? undefined : `${a} and ${b} must be given together`;

const endpointProblem = ({ endpoint }: JoinSettings): string | undefined =>
  endpoint === undefined || (/^https?:\/\/[^@?]+$/.test(endpoint) && URL.canParse(endpoint))
    ? undefined
    : 'endpoint must be an http:// or https:// URL without credentials or a query';
