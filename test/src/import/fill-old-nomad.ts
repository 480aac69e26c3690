import { eventually } from '@steppe/testing';
import { ApiClient } from '../kit/api-client.js';
import { mapInGroups, write, type Api } from './api-objects.js';
import { fillAcls, fillAuthMethods, fillSettings } from './fill-nomad.js';

export const SECOND = 1e9;
/** Nomad's pages cycle through these, because `-` sorts before the `.` of a page token. */
export const NAMESPACES = ['shop', 'shop-dev'];
export const VARIABLES = 520;

const job = (ID: string, settings: object, group: object = {}, task: object = {}): object => ({
  ID,
  Datacenters: ['dc1'],
  TaskGroups: [{ Name: 'g', ...group, Tasks: [{ Name: 't', Driver: 'exec', Config: { command: 'true' }, ...task }] }],
  ...settings,
});

const SERVICE = { PortLabel: 'http', Checks: [{ Type: 'http', Path: '/', Interval: 10 * SECOND, Timeout: SECOND }] };

const web = (Namespace: string, release: string): object =>
  job(
    'web',
    { Namespace, Meta: { release }, Spreads: [{ Attribute: '${node.datacenter}', Weight: 50 }] },
    {
      Networks: [{ Mode: 'bridge', DynamicPorts: [{ Label: 'http', To: 80 }] }],
      Services: [{ ...SERVICE, Name: 'web', Provider: Namespace === 'shop' ? 'consul' : 'nomad' }],
      Volumes: { data: { Name: 'data', Type: 'host', Source: 'data' } },
      Update: { Canary: 1, AutoRevert: true },
      Scaling: { Max: 3 },
      EphemeralDisk: { Sticky: true, Migrate: true },
      MaxClientDisconnect: 3_600 * SECOND,
    },
    {
      Driver: 'docker',
      Config: { image: 'web', ports: ['http'] },
      KillSignal: 'SIGINT',
      Identity: { Env: true },
      VolumeMounts: [{ Volume: 'data', Destination: '/data' }],
      Templates: [{ EmbeddedTmpl: '{{ key "a" }}', DestPath: 'local/a', ChangeMode: 'signal', ChangeSignal: 'SIGHUP' }],
      Artifacts: [{ GetterSource: 'http://127.0.0.1/a.zip' }],
    },
  );

const JOBS = [
  ...NAMESPACES.flatMap((namespace) => [web(namespace, '1'), web(namespace, '2')]),
  job('größe', {}),
  job('edge', {}, { StopAfterClientDisconnect: 60 * SECOND }),
  job('single', {}, { PreventRescheduleOnLost: true }),
  job('monitor', { Type: 'system' }),
  job('paced', { Type: 'system', Update: { Stagger: 420 * SECOND, MaxParallel: 2 } }),
  job('sweep', { Type: 'sysbatch' }),
  job('leap-day', { Type: 'batch', Periodic: { Spec: '0 0 0 29 2 * 2096', SpecType: 'cron' } }),
  job('convert', { Type: 'batch', ParameterizedJob: {} }),
];

/** Creates objects of every kind that the version has, all of which Steppe can import. @returns secrets of tokens */
export async function fillOldNomad(nomad: Api, minor: number): Promise<readonly string[]> {
  await fillSettings(nomad, { hasPools: minor >= 6 });
  for (const Name of NAMESPACES) await write(nomad, `/v1/namespace/${Name}`, { Name });
  const { reader, byRole } = await fillAcls(nomad);
  if (minor >= 5) await fillAuthMethods(nomad);
  const api = new ApiClient(nomad.url, nomad.token);
  // These versions may hide its client secret, so it cannot be imported in full.
  if (minor >= 8) await api.json('/v1/acl/auth-method/staff', { method: 'DELETE' });
  const Rules = 'node { policy = "deny" }\nnode { policy = "read" }\nunknown { policy = "read" }';
  await write(nomad, '/v1/acl/policy/lax', { Name: 'lax', Rules });
  const lax = await write<typeof reader>(nomad, '/v1/acl/token', { Type: 'client', Policies: ['lax'] });
  const { ID } = await write<{ readonly ID: string }>(nomad, '/v1/acl/role', {
    Name: 'gone',
    Policies: [{ Name: 'lax' }],
  });
  await write(nomad, '/v1/acl/token', { Name: 'idle', Type: 'client', Roles: [{ ID }] });
  await api.json(`/v1/acl/role/${ID}`, { method: 'DELETE' });
  const putVariable = (at: number): Promise<unknown> =>
    write(nomad, `/v1/var/app/${at}?namespace=${NAMESPACES[at % 2]}`, { Items: { at: `${at}` } });
  // The first write fails until Nomad has created its root key.
  await eventually(() => putVariable(0));
  await mapInGroups([...Array(VARIABLES).keys()], putVariable);
  const slow = minor === 4 ? [job('slow', {}, {}, { KillTimeout: 900 * SECOND })] : [];
  for (const Job of [...JOBS, ...slow]) await write(nomad, '/v1/jobs', { Job });
  await write(nomad, '/v1/job/convert/dispatch', { Payload: btoa('input') });
  await write(nomad, '/v1/job/leap-day/periodic/force');
  return [reader, byRole, lax].map(({ SecretID }) => SecretID);
}

/** Creates objects that Steppe cannot import in full. */
export async function addObstacles(nomad: Api): Promise<void> {
  for (const Job of [
    job('huge', {}, {}, { Templates: [{ EmbeddedTmpl: 'x'.repeat(4_200_000), DestPath: 'local/a' }] }),
    job('renamed', {}, {}, { Name: 'alloc' }),
    job('renamed', {}),
    job('secrets', {}, {}, { Vault: { Policies: ['db'] } }),
  ]) {
    await write(nomad, '/v1/jobs', { Job });
  }
}
