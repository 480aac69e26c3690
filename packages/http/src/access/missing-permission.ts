import type { AclCheck, PlainCheckName, ResolvedCaller } from '@steppe/acl';
import { BACKUPS_NAMESPACE, needsExactRule } from '@steppe/domain/internal';
import { namespaceOf, type RequestTarget } from './acl-rule.js';

const MAX_NAME = 128;

const PLAIN: Readonly<Record<PlainCheckName, string>> = {
  AgentRead: 'agent { policy = "read" }',
  AgentWrite: 'agent { policy = "write" }',
  NodeRead: 'node { policy = "read" }',
  NodeWrite: 'node { policy = "write" }',
  OperatorRead: 'operator { policy = "read" }',
  OperatorWrite: 'operator { policy = "write" }',
  QuotaRead: 'quota { policy = "read" }',
  QuotaWrite: 'quota { policy = "write" }',
  PluginRead: 'plugin { policy = "read" }',
  PluginList: 'plugin { policy = "list" }',
  PoolSearch: 'access to a node pool',
  ServerOp: 'the identity of a server',
  Mgmt: 'a management token',
};

/** What a failed check needs, in the terms of policies. ASCII, because it is sent as a header. */
export function missingPermission(
  ask: AclCheck,
  { acl, accessorId }: ResolvedCaller,
  { query }: RequestTarget,
): string {
  // A request for an ID must not reveal the name of a namespace that is closed to the caller.
  const namespace = (name: string, ...capabilities: readonly string[]): string => {
    if (name !== namespaceOf(query) && (name === '*' || !acl.allowNamespace(name)))
      return 'the namespace of the object';
    if (capabilities.length === 0 || !capabilities.every((each) => needsExactRule(name, each)))
      return `namespace ${quote(name)}`;
    return `namespace ${quote(name)}, ${name === BACKUPS_NAMESPACE ? 'which only a management token has' : 'from a rule with exactly that name'}`;
  };
  switch (ask.check) {
    case 'NsOp':
      return `${capability(ask.operation)} in ${namespace(ask.namespace, ask.operation)}`;
    case 'NsOpAnyOf':
      return `${capability(...ask.operations)} in ${namespace(ask.namespace, ...ask.operations)}`;
    case 'Ns':
      return `any capability in ${namespace(ask.namespace)}`;
    case 'Svc':
      return `${capability('read-job')} in ${namespace(ask.namespace)}`;
    case 'Var':
      return `${capability(ask.operation)} on the variable ${quote(ask.path)} in ${namespace(ask.namespace, ask.operation)}`;
    case 'VarSearch':
      return `access to variables in ${namespace(ask.namespace)}`;
    case 'PoolOp':
      return `${capability(ask.operation)} on the node pool ${quote(ask.pool)}`;
    case 'Pool':
      return `any capability on the node pool ${quote(ask.pool)}`;
    case 'HvOp':
      return `${capability(ask.operation)} on the host volume ${quote(ask.volume)}`;
    case 'Hv':
      return `any capability on the host volume ${quote(ask.volume)}`;
    case 'ResourceOp':
      return `${capability(ask.capability)} on the ${quote(ask.resource.name)} resource ${quote(ask.name)}`;
    case 'OperatorOp':
      return `${capability(ask.capability)} in the operator block`;
    case 'SentinelOp':
      return `${capability(ask.capability)} in the sentinel block`;
    case 'ClientOp':
      return 'the identity of a node';
    case 'AgentDebug':
      return accessorId === 'acls-disabled' ? "enable_debug = true in the agent's configuration" : PLAIN.AgentRead;
    default:
      return PLAIN[ask.check];
  }
}

const capability = (...names: readonly string[]): string => `the capability ${names.map(quote).join(' or ')}`;

const quote = (name: string): string =>
  JSON.stringify(name.slice(0, MAX_NAME)).replaceAll(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
