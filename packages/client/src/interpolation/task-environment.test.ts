import { expect, test } from '@jest/globals';
import { TASK_RESOURCES_WIRE, type Task } from '@steppe/domain';
import { exampleAlloc, exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { DiskAllocDirs } from '../alloc-fs/alloc-dirs.js';
import { visibleHostEnvironment } from './host-environment.js';
import { taskEnvironment } from './task-environment.js';

const environment = (
  task: Partial<Task> = {},
  {
    groupAddress = '',
    metaOptional = [],
    ...options
  }: ExampleOptions & { groupAddress?: string; metaOptional?: string[] } = {},
  token?: string,
) => {
  const { allocation, job } = exampleAlloc({ ...options, tasks: [exampleTask('main', task)] });
  const [group] = job.taskGroups;
  const [canonical] = group?.tasks ?? [];
  if (group === undefined || canonical === undefined) throw new Error('the example has no task');
  return taskEnvironment({
    allocation,
    job: { ...job, parameterized: { payload: 'optional', metaRequired: [], metaOptional } },
    group,
    task: canonical,
    node: EXAMPLE_NODE,
    directories: new DiskAllocDirs('/allocs').task(allocation.id, 'main'),
    groupAddress,
    isFinal: true,
    tokens: token === undefined ? {} : { NOMAD_TOKEN: token },
    host: { PATH: '/bin', HOME: '/root' },
  });
};

test('sets variables for the identity and location of the task', () => {
  const { env } = environment({}, { job: { parentId: 'parent' } });
  const own = '/allocs/5e8a1f2c-0000-4000-8000-000000000001';
  expect(env).toEqual({
    PATH: '/bin',
    HOME: '/root',
    NOMAD_ALLOC_ID: '5e8a1f2c-0000-4000-8000-000000000001',
    NOMAD_SHORT_ALLOC_ID: '5e8a1f2c',
    NOMAD_ALLOC_NAME: 'shop.web[3]',
    NOMAD_ALLOC_INDEX: '3',
    NOMAD_ALLOC_DIR: `${own}/alloc`,
    NOMAD_TASK_DIR: `${own}/main/local`,
    NOMAD_SECRETS_DIR: `${own}/main/secrets`,
    NOMAD_TASK_NAME: 'main',
    NOMAD_GROUP_NAME: 'web',
    NOMAD_JOB_ID: 'shop',
    NOMAD_JOB_NAME: 'shop',
    NOMAD_JOB_PARENT_ID: 'parent',
    NOMAD_NAMESPACE: 'default',
    NOMAD_REGION: 'global',
    NOMAD_DC: 'dc1',
    NOMAD_CPU_LIMIT: '100',
    NOMAD_MEMORY_LIMIT: '300',
    NOMAD_PARENT_CGROUP: 'nomad.slice',
  });
});

test('sets variables for ports by label, including mapped ports', () => {
  const ports = [
    { label: 'http', value: 23_456, to: 0, hostIp: '10.0.0.1' },
    { label: 'db-main', value: 23_457, to: 5_432, hostIp: '::1' },
  ];
  const allocatedResources = { tasks: {}, shared: { diskMb: 0, networks: [], ports } };
  const { env } = environment({}, { allocation: { allocatedResources } });
  expect(env).toMatchObject({
    NOMAD_PORT_http: '23456',
    NOMAD_HOST_PORT_http: '23456',
    NOMAD_IP_http: '10.0.0.1',
    NOMAD_ADDR_http: '10.0.0.1:23456',
    NOMAD_PORT_db_main: '5432',
    NOMAD_HOST_PORT_db_main: '23457',
    NOMAD_ADDR_db_main: '[::1]:23457',
    NOMAD_ALLOC_PORT_http: '23456',
    NOMAD_ALLOC_PORT_db_main: '5432',
  });
  expect(Object.keys(env).filter((name) => /^NOMAD_ALLOC_(IP|ADDR|INTERFACE)/.test(name))).toEqual([]);
});

test('sets variables for the address of the group in its own network', () => {
  const ports = [{ label: 'http', value: 23_456, to: 80, hostIp: '10.0.0.1' }];
  const allocatedResources = { tasks: {}, shared: { diskMb: 0, networks: [], ports } };
  const { env } = environment({}, { allocation: { allocatedResources }, groupAddress: '172.26.72.2' });
  expect(env).toMatchObject({
    NOMAD_ALLOC_INTERFACE_http: 'eth0',
    NOMAD_ALLOC_IP_http: '172.26.72.2',
    NOMAD_ALLOC_ADDR_http: '172.26.72.2:80',
    NOMAD_ADDR_http: '10.0.0.1:23456',
  });
});

test('sets variables for ports of old jobs, which belong to single tasks', () => {
  const networks = (IP: string, Label: string, Value: number) =>
    TASK_RESOURCES_WIRE.decode({ Networks: [{ IP, DynamicPorts: [{ Label, Value }] }] }, 'resources').networks;
  const tasks = {
    main: { networks: networks('10.0.0.1', 'http', 23_456) },
    other: { networks: networks('fd00::1', 'db', 23_457) },
  };
  const { env } = environment({}, { allocation: { allocatedResources: { tasks } } });
  expect(Object.fromEntries(Object.entries(env).filter(([name]) => /_(http|db)$/.test(name)))).toEqual({
    NOMAD_PORT_http: '23456',
    NOMAD_HOST_PORT_http: '23456',
    NOMAD_IP_http: '10.0.0.1',
    NOMAD_ADDR_http: '10.0.0.1:23456',
    NOMAD_IPv4_http: '10.0.0.1',
    NOMAD_PORT_other_db: '23457',
    NOMAD_IP_other_db: 'fd00::1',
    NOMAD_ADDR_other_db: '[fd00::1]:23457',
  });
});

test('merges meta of job, group and task, most specific first, under both spellings', () => {
  const { env } = environment(
    { meta: { own: '${node.unique.name} of ${attr.cpu.arch}' } },
    { job: { meta: { who: 'job', 'a-b': '1', 'a.b': '2' } }, group: { meta: { who: 'group' } } },
  );
  expect(env).toMatchObject({
    NOMAD_META_who: 'group',
    NOMAD_META_WHO: 'group',
    NOMAD_META_a_b: '1',
    NOMAD_META_A_B: '1',
    'NOMAD_META_a.b': '2',
    'NOMAD_META_A.B': '2',
    NOMAD_META_own: 'n1 of amd64',
  });
});

test.each<[Partial<Task>, string]>([
  [{ env: { A: 'x:${secret.db.password}' } }, '${secret.db.password} in env A'],
  [{ env: { A: '${secret.db["a b"]}' } }, '${secret.db["a b"]} in env A'],
  [{ meta: { a: '${secret.db.password}' } }, 'which gets no secrets,'],
  [{ config: { args: ['-c', 'login ${secret.db.password}'] } }, '${secret.db.password} in config'],
  [{ config: { args: ['--requirepass', '${PASSWORD}'] } }, '${PASSWORD} in config'],
  [{ config: { auth: [{ password: '${ meta.password }' }] } }, '${ meta.password } in config'],
])('a task does not start with a reference in place of a value: %j', (task, text) => {
  expect(() => environment(task)).toThrow(`${text} has no value`);
});

test('a task starts with references that are escaped, or meant for its program', () => {
  const env = { A: '${meta.unknown} ${OTHER}' };
  const args = ['$${secret.db.password}', '$${B}', '${A}', '/${1}', '-ec', '${B}'];
  expect(environment({ env, config: { args } })).toMatchObject({
    env,
    config: { args: ['${secret.db.password}', '${B}', env.A, '/${1}', '-ec', '${B}'] },
  });
});

test('replaces references in the environment and nested settings, and leaves unknown ones for the shell', () => {
  const { env, config } = environment({
    env: { RACK: '${meta.rack}-${node.datacenter}', MORE: '${NOMAD_ALLOC_INDEX}${env.PATH}' },
    config: {
      args: ['-c', 'echo ${HOME} ${UNKNOWN} ${constructor} $RACK', { deep: '${RACK}/${node.class}/${node.pool}' }],
      count: 3,
    },
  });
  expect(env).toMatchObject({ RACK: 'r7-dc1', MORE: '3/bin' });
  expect(config).toEqual({
    args: ['-c', 'echo /root ${UNKNOWN} ${constructor} $RACK', { deep: 'r7-dc1/big/default' }],
    count: 3,
  });
});

test('prevents tasks from overriding their directory variables, and keeps the token out of driver settings', () => {
  const task = { env: { NOMAD_TASK_DIR: '/etc', NOMAD_TOKEN: 'mine' }, config: { script: 'echo ${NOMAD_TOKEN}' } };
  const { env, config } = environment(task, {}, 'jwt');
  expect(env['NOMAD_TASK_DIR']).toContain('/main/local');
  expect([env['NOMAD_TOKEN'], config]).toEqual(['jwt', { script: 'echo ${NOMAD_TOKEN}' }]);
});

test('hides the secrets and settings of the agent from tasks', () => {
  const host = {
    PATH: '/bin',
    LANG: 'C',
    NOMAD_TOKEN: 'x',
    STEPPE_ADDR: 'x',
    AWS_SECRET_ACCESS_KEY: 'x',
    NODE_OPTIONS: 'x',
  };
  expect(visibleHostEnvironment({ ...host, GONE: undefined })).toEqual({ PATH: '/bin', LANG: 'C' });
});

test('tasks do not get the variables of a service manager, whatever the denylist', () => {
  const own = { LISTEN_ADDR: ':80', WATCHDOG_URL: 'x' };
  const host = { ...own, NOTIFY_SOCKET: 'x', LISTEN_FDS: '1', WATCHDOG_USEC: '1', CREDENTIALS_DIRECTORY: 'x' };
  expect(visibleHostEnvironment(host, undefined, new Set(['*']))).toEqual(own);
});

test('by default, tasks inherit only what programs need to run, and env.denylist only takes away', () => {
  const host = { PATH: '/bin', TZ: 'UTC', DATABASE_URL: 'pg://u:p@h', OTHER: 'x', VAULT_TOKEN: 'x' };
  expect(visibleHostEnvironment(host)).toEqual({ PATH: '/bin', TZ: 'UTC' });
  expect(visibleHostEnvironment(host, new Set(['TZ']))).toEqual({ PATH: '/bin' });
});

test('env.allowlist passes credentials only by their exact name, and env.denylist overrides it', () => {
  const visible = { APP_MODE: 'x', DB_PASS: 'x' };
  const host = { ...visible, OTHER: 'x', APP_TOKEN: 'x', APP_URL: 'pg://u:p@h', APP_DENIED: 'x', NOMAD_TOKEN: 'x' };
  const allowed = new Set(['APP_*', 'DB_PASS', 'NOMAD_TOKEN']);
  expect(visibleHostEnvironment(host, new Set(['APP_DENIED']), allowed)).toEqual(visible);
  expect(visibleHostEnvironment(host, undefined, new Set())).toEqual({});
});

const withPorts = (...labels: readonly string[]) => {
  const ports = labels.map((label, n) => ({ label, value: 9_000 + n, to: 0, hostIp: '10.0.0.1' }));
  return { allocation: { allocatedResources: { tasks: {}, shared: { diskMb: 0, networks: [], ports } } } };
};

test('references find labels and meta keys as written, and under the name of their variable', () => {
  const text = '${NOMAD_PORT_a-b} ${NOMAD_PORT_a_b} ${NOMAD_HOST_IP_a-b} ${NOMAD_META_c-d} ${NOMAD_META_C_D} ${x_y}';
  const task = { meta: { 'c-d': '${NOMAD_PORT_a-b}' }, env: { TEXT: text, 'x-y': '1' }, config: { text } };
  const { env, config } = environment(task, withPorts('a-b'));
  expect([env['TEXT'], config['text']]).toEqual(Array(2).fill('9000 9000 10.0.0.1 9000 9000 ${x_y}'));
  expect(Object.keys(env).filter((name) => name.includes('-'))).toEqual([
    'NOMAD_HOST_IP_a-b',
    'NOMAD_HOST_ADDR_a-b',
    'NOMAD_ALLOC_PORT_a-b',
    'x-y',
  ]);
});

test('labels that differ only in a hyphen stay apart in env', () => {
  const { env } = environment({ env: { BOTH: '${NOMAD_PORT_a_b} ${NOMAD_PORT_a-b}' } }, withPorts('a_b', 'a-b'));
  expect(env['BOTH']).toBe('9000 9001');
});

test('an optional key that a dispatch has not given is empty', () => {
  const task = { meta: { given: 'yes' }, config: { args: ['${NOMAD_META_given}', '--flag=${NOMAD_META_flag}'] } };
  expect(environment(task, { metaOptional: ['given', 'flag'] })).toMatchObject({
    env: { NOMAD_META_FLAG: '' },
    config: { args: ['yes', '--flag='] },
  });
});

test('keys of meta are interpolated', () => {
  expect(environment({ meta: { 'in_${node.datacenter}': 'v' } }).env).toMatchObject({ NOMAD_META_in_dc1: 'v' });
});

test('env can pass on the token and the address of the API', () => {
  const { env } = environment({ env: { ADDRESS: '${NOMAD_UNIX_ADDR}', KEY: '${NOMAD_TOKEN}' } }, {}, 'jwt');
  expect(env).toMatchObject({ ADDRESS: `unix://${env['NOMAD_SECRETS_DIR']}/api.sock`, KEY: 'jwt' });
});
