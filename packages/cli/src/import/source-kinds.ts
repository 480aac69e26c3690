import type { ImportRequest } from '@steppe/api';
import { BUILT_IN_NODE_POOLS } from '@steppe/domain/internal';
import { jsonField } from '../shared/json-field.js';
import type { NomadReader } from './nomad-reader.js';
import { fetchJobWithHistory } from './source-jobs.js';

export type JobStub = Readonly<Record<'Namespace' | 'ID' | 'ParentID' | 'Type' | 'Status', string>>;

/** An object in one of Nomad's lists. */
export interface SourceItem {
  /** For the report; has no secret. */
  readonly name: string;
  /** Its key on Steppe, if that is not its name. */
  readonly key?: string;
  readonly job?: JobStub;
  /** @returns `undefined` if the object has been deleted since it was listed */
  readonly read: () => Promise<unknown>;
  /** Why the object that was read is not worth copying, if so. */
  readonly skipReason?: (object: unknown) => string | undefined;
}

export interface SourceKind {
  readonly kind: ImportRequest['Kind'];
  readonly title: string;
  /** One object, in a sentence. */
  readonly noun: string;
  readonly needsAcls?: boolean;
  readonly list: (nomad: NomadReader) => AsyncIterable<SourceItem>;
}

const ALL = { namespace: '*' } as const;

const complete = (name: string, object: unknown): SourceItem => ({ name, read: async () => object });

function tokenSkipReason(token: unknown): string | undefined {
  const lacks = (name: string): boolean => !jsonField(jsonField(token, name), 'length');
  const grantsNothing = jsonField(token, 'Type') === 'client' && lacks('Policies') && lacks('Roles');
  return grantsNothing ? 'it grants nothing, because its roles were deleted' : undefined;
}

/** In the order of an import: an object may refer to those of earlier kinds. */
export const SOURCE_KINDS: readonly SourceKind[] = [
  {
    kind: 'node-pools',
    title: 'Node pools',
    noun: 'node pool',
    async *list(nomad) {
      for (const pool of await nomad.list((api, options) => api.get('/v1/node/pools', {}, options))) {
        if (!BUILT_IN_NODE_POOLS.includes(pool.Name)) yield complete(pool.Name, pool);
      }
    },
  },
  {
    kind: 'namespaces',
    title: 'Namespaces',
    noun: 'namespace',
    async *list(nomad) {
      for (const each of await nomad.list((api, options) => api.get('/v1/namespaces', {}, options))) {
        yield complete(each.Name, each);
      }
    },
  },
  {
    kind: 'scheduler-configuration',
    title: 'Scheduler settings',
    noun: 'scheduler',
    async *list(nomad) {
      const reply = await nomad.find((api, options) => api.get('/v1/operator/scheduler/configuration', {}, options));
      yield complete('configuration', reply?.SchedulerConfig);
    },
  },
  {
    kind: 'acl-policies',
    title: 'ACL policies',
    noun: 'policy',
    needsAcls: true,
    async *list(nomad) {
      for (const { Name: name } of await nomad.list((api, options) => api.get('/v1/acl/policies', {}, options))) {
        yield { name, read: () => nomad.find((api, options) => api.get('/v1/acl/policy/{name}', { name }, options)) };
      }
    },
  },
  {
    kind: 'acl-roles',
    title: 'ACL roles',
    noun: 'role',
    needsAcls: true,
    async *list(nomad) {
      for (const role of await nomad.list((api, options) => api.get('/v1/acl/roles', {}, options))) {
        yield { ...complete(role.Name, role), key: role.ID };
      }
    },
  },
  {
    kind: 'acl-tokens',
    title: 'ACL tokens',
    noun: 'token',
    needsAcls: true,
    async *list(nomad) {
      for (const token of await nomad.list((api, options) => api.get('/v1/acl/tokens', {}, options))) {
        const { AccessorID: accessor, Name, ExpirationTime } = token;
        if (typeof ExpirationTime === 'string' && Date.parse(ExpirationTime) < Date.now()) continue;
        const read = () => nomad.find((api, options) => api.get('/v1/acl/token/{accessor}', { accessor }, options));
        yield {
          name: Name === '' ? accessor : `${accessor} (${Name})`,
          key: accessor,
          read,
          skipReason: tokenSkipReason,
        };
      }
    },
  },
  {
    kind: 'auth-methods',
    title: 'Auth methods',
    noun: 'auth method',
    needsAcls: true,
    async *list(nomad) {
      for (const { Name: name } of await nomad.list((api, options) => api.get('/v1/acl/auth-methods', {}, options))) {
        const read = () => nomad.find((api, options) => api.get('/v1/acl/auth-method/{name}', { name }, options));
        yield { name, read };
      }
    },
  },
  {
    kind: 'binding-rules',
    title: 'Binding rules',
    noun: 'binding rule',
    needsAcls: true,
    async *list(nomad) {
      const rules = await nomad.list((api, options) => api.get('/v1/acl/binding-rules', {}, options));
      const methods = await nomad.list((api, options) => api.get('/v1/acl/auth-methods', {}, options));
      for (const { ID: id, AuthMethod } of rules) {
        const hasMethod = methods.some(({ Name }) => Name === AuthMethod);
        const reason = hasMethod ? undefined : 'it grants nothing, because its auth method was deleted';
        const read = () => nomad.find((api, options) => api.get('/v1/acl/binding-rule/{id}', { id }, options));
        yield { name: id, read, skipReason: () => reason };
      }
    },
  },
  {
    kind: 'variables',
    title: 'Variables',
    noun: 'variable',
    async *list(nomad) {
      for (const stub of await nomad.list((api, options) => api.get('/v1/vars', ALL, options))) {
        const key = { namespace: stub.Namespace, path: stub.Path };
        const read = () => nomad.find((api, options) => api.get('/v1/var/{path}', key, options));
        yield { name: `${key.namespace}/${key.path}`, read };
      }
    },
  },
  {
    kind: 'host-volumes',
    title: 'Host volumes',
    noun: 'host volume',
    async *list(nomad) {
      // Up to 1.9, Nomad responds to the list with an empty body. Claims came with these volumes, and get a clear 404.
      if ((await nomad.find((api, options) => api.get('/v1/volumes/claims', {}, options))) === undefined) return;
      const query = { ...ALL, type: 'host' } as const;
      for (const stub of await nomad.list((api, options) => api.get('/v1/volumes', query, options))) {
        const key = { namespace: stub.Namespace, id: stub.ID };
        const read = () => nomad.find((api, options) => api.get('/v1/volume/host/{id}', key, options));
        yield { name: `${key.namespace}/${stub.Name} (${key.id})`, key: key.id, read };
      }
    },
  },
  {
    kind: 'jobs',
    title: 'Jobs',
    noun: 'job',
    async *list(nomad) {
      for (const job of await nomad.list((api, options) => api.get('/v1/jobs', ALL, options))) {
        const { Namespace: namespace, ID: id } = job;
        yield { name: `${namespace}/${id}`, job, read: () => fetchJobWithHistory(nomad, { namespace, id }) };
      }
    },
  },
  {
    kind: 'volume-claims',
    title: 'Volume claims',
    noun: 'volume claim',
    async *list(nomad) {
      for (const claim of await nomad.list((api, options) => api.get('/v1/volumes/claims', ALL, options))) {
        yield complete(`of ${claim.Namespace}/${claim.JobID} on ${claim.VolumeName}`, claim);
      }
    },
  },
];
