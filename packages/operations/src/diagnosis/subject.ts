// The things that findings are about. Stored alerts are identified by these labels, so a changed label repeats an
// alert.
import type { NodeListStub } from '@steppe/api';
import { shorten } from '@steppe/values';

export interface Subject {
  readonly kind:
    | 'region'
    | 'machine'
    | 'file'
    | 'agent'
    | 'server'
    | 'node'
    | 'plugin'
    | 'ingress'
    | 'backups'
    | 'namespace'
    | 'domain'
    | NamespacedKind;
  /** The text that people see, such as `job shop in default`. */
  readonly label: string;
  /** The complete ID or name, which the label may shorten. */
  readonly id?: string;
  readonly namespace?: string;
}

type NamespacedKind = 'job' | 'app' | 'volume';

export const REGION: Subject = { kind: 'region', label: 'the region' };
export const MACHINE: Subject = { kind: 'machine', label: 'this machine' };
export const INGRESS: Subject = { kind: 'ingress', label: 'ingress' };
export const BACKUPS: Subject = { kind: 'backups', label: 'the backups' };
/** The namespaces that the token may not see. */
export const OTHER_NAMESPACES: Subject = { kind: 'namespace', label: 'other namespaces' };

export const fileSubject = (paths: readonly string[]): Subject => ({ kind: 'file', label: paths.join(', ') });

/** The agent that answers at an address. */
export const agentAt = (address: string): Subject => ({ kind: 'agent', label: `the agent at ${address}` });

/** The agent on this machine that has these configuration files. */
export const agentOf = (paths: readonly string[]): Subject => ({
  kind: 'agent',
  label: `the agent of ${paths.join(', ')}`,
});

export const serverSubject = (name: string): Subject => ({ kind: 'server', label: `server ${name}`, id: name });

/** The label includes the ID, because a node chooses its own name, which need not be unique. */
export const nodeSubject = ({ Name, ID }: Pick<NodeListStub, 'Name' | 'ID'>): Subject => ({
  kind: 'node',
  label: `node ${shorten(Name)} (${ID.slice(0, 8)})`,
  id: ID,
});

export const namespaceSubject = (namespace: string): Subject => ({
  kind: 'namespace',
  label: `namespace ${namespace}`,
  id: namespace,
  namespace,
});

export const domainSubject = (name: string, namespace: string): Subject => ({
  kind: 'domain',
  label: `domain ${name}`,
  id: name,
  namespace,
});

export const namespacedSubject = (kind: NamespacedKind, namespace: string, id: string): Subject => ({
  kind,
  label: `${kind} ${shorten(id)} in ${namespace}`,
  id,
  namespace,
});
