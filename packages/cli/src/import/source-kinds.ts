import type { ImportRequest } from '@steppe/api';
import { BUILT_IN_NODE_POOLS } from '@steppe/domain';
import type { NomadReader } from './nomad-reader.js';
import { fetchJobWithHistory, listJobs } from './source-jobs.js';

/** An object in one of Nomad's lists. */
export interface SourceItem {
  /** For the report; has no secret. */
  readonly name: string;
  /** Its key on Steppe, if that is not its name. */
  readonly key?: string;
  /** @returns `undefined` if the object has been deleted since it was listed */
  readonly read: () => Promise<unknown>;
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

/** In the order of an import: an object may refer to those of earlier kinds. */
export const SOURCE_KINDS: readonly SourceKind[] = [
  {
    kind: 'node-pools',
    title: 'Node pools',
    noun: 'node pool',
    async *list(nomad) {
      for await (const pool of nomad.each((api, page, options) => api.page('/v1/node/pools', page, options))) {
        if (!BUILT_IN_NODE_POOLS.includes(pool.Name)) yield complete(pool.Name, pool);
      }
    },
  },
  {
    kind: 'namespaces',
    title: 'Namespaces',
    noun: 'namespace',
    async *list(nomad) {
      for await (const each of nomad.each((api, _, options) => api.page('/v1/namespaces', {}, options))) {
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
      for await (const { Name: name } of nomad.each((api, _, options) => api.page('/v1/acl/policies', {}, options))) {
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
      for await (const role of nomad.each((api, _, options) => api.page('/v1/acl/roles', {}, options))) {
        yield complete(role.Name, role);
      }
    },
  },
  {
    kind: 'acl-tokens',
    title: 'ACL tokens',
    noun: 'token',
    needsAcls: true,
    async *list(nomad) {
      for await (const token of nomad.each((api, page, options) => api.page('/v1/acl/tokens', page, options))) {
        const { AccessorID: accessor, Name, ExpirationTime } = token;
        if (typeof ExpirationTime === 'string' && Date.parse(ExpirationTime) < Date.now()) continue;
        const read = () => nomad.find((api, options) => api.get('/v1/acl/token/{accessor}', { accessor }, options));
        yield { name: Name === '' ? accessor : `${accessor} (${Name})`, key: accessor, read };
      }
    },
  },
  {
    kind: 'auth-methods',
    title: 'Auth methods',
    noun: 'auth method',
    needsAcls: true,
    async *list(nomad) {
      for await (const { Name: name } of nomad.each((api, _, options) =>
        api.page('/v1/acl/auth-methods', {}, options),
      )) {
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
      for await (const { ID: id } of nomad.each((api, _, options) => api.page('/v1/acl/binding-rules', {}, options))) {
        const read = () => nomad.find((api, options) => api.get('/v1/acl/binding-rule/{id}', { id }, options));
        yield { name: id, read };
      }
    },
  },
  {
    kind: 'variables',
    title: 'Variables',
    noun: 'variable',
    async *list(nomad) {
      for await (const stub of nomad.each((api, page, options) => api.page('/v1/vars', { ...ALL, ...page }, options))) {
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
      const query = { ...ALL, type: 'host' } as const;
      for await (const stub of nomad.each((api, page, options) =>
        api.page('/v1/volumes', { ...query, ...page }, options),
      )) {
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
      for await (const { Namespace: namespace, ID: id } of listJobs(nomad)) {
        yield { name: `${namespace}/${id}`, read: () => fetchJobWithHistory(nomad, { namespace, id }) };
      }
    },
  },
  {
    kind: 'volume-claims',
    title: 'Volume claims',
    noun: 'volume claim',
    async *list(nomad) {
      for await (const claim of nomad.each((api, page, options) =>
        api.page('/v1/volumes/claims', { ...ALL, ...page }, options),
      )) {
        yield complete(`of ${claim.Namespace}/${claim.JobID} on ${claim.VolumeName}`, claim);
      }
    },
  },
];
