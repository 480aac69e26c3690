import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { DriverUnderTest } from '../testing/driver-under-test.js';

type Fields = Record<string, unknown>;

interface Context {
  /** Settings of the task and of the plugin that are needed besides the tested ones. */
  readonly task?: Fields;
  readonly plugin?: Fields;
  readonly surroundings?: Fields;
}

/** Keys of the settings, separated by spaces; the settings; part of the request that creates the container. */
type Case = readonly [keys: string, settings: Fields, request: Fields, context?: Context];

const MIB = 1_048_576;
const host = (fields: Fields): Fields => ({ HostConfig: fields });
const endpoint = (fields: Fields): Fields => ({ NetworkingConfig: { EndpointsConfig: { default: fields } } });
const including = (...items: readonly unknown[]) => expect.arrayContaining([...items]);
const PRIVILEGED: Context = { plugin: { allow_privileged: true } };
const UNCONFINED: Context = { plugin: { allow_unconfined: true } };
const VOLUMES: Context = { plugin: { volumes: { enabled: true } } };
const PORT = { label: 'http', value: 20_000, to: 80, hostIp: '' };
const MAC = '02:00:00:00:00:07';

const OF_BOTH: readonly Case[] = [
  ['image', { image: 'local/other:2' }, { Image: 'local/other:2' }],
  ['command args', { command: 'echo', args: ['a'] }, { Cmd: ['echo', 'a'] }],
  ['entrypoint', { entrypoint: ['/init'] }, { Entrypoint: ['/init'] }],
  ['hostname', { hostname: 'web' }, { Hostname: 'web' }],
  ['tty', { tty: true }, { Tty: true }],
  ['init', { init: true }, host({ Init: true })],
  ['labels', { labels: { a: 'b' } }, { Labels: { a: 'b' } }],
  ['network_mode', { network_mode: 'host' }, host({ NetworkMode: 'host' })],
  [
    'ports',
    { ports: ['http'] },
    host({ PortBindings: { '80/tcp': [{ HostPort: '20000' }] } }),
    { surroundings: { ports: [PORT] } },
  ],
  ['port_map', { port_map: { http: 81 } }, { ExposedPorts: { '81/tcp': {} } }, { surroundings: { taskPorts: [PORT] } }],
  ['extra_hosts', { extra_hosts: ['db:192.0.2.9'] }, host({ ExtraHosts: ['db:192.0.2.9'] })],
  ['ipv4_address', { ipv4_address: '192.0.2.7' }, endpoint({ IPAMConfig: { IPv4Address: '192.0.2.7' } })],
  ['ipv6_address', { ipv6_address: 'fd00::7' }, endpoint({ IPAMConfig: { IPv6Address: 'fd00::7' } })],
  ['volumes', { volumes: ['local/a:/a'] }, host({ Binds: including(expect.stringMatching(/local\/a:\/a$/)) })],
  ['readonly_rootfs', { readonly_rootfs: true }, host({ ReadonlyRootfs: true })],
  ['privileged', { privileged: true }, host({ Privileged: true }), PRIVILEGED],
  [
    'cap_add',
    { cap_add: ['net_admin'] },
    host({ CapAdd: including('CAP_NET_ADMIN') }),
    { plugin: { allow_caps: ['all'] } },
  ],
  ['cap_drop', { cap_drop: ['chown'] }, host({ CapDrop: including('CAP_CHOWN') })],
  ['ipc_mode', { ipc_mode: 'host' }, host({ IpcMode: 'host' }), PRIVILEGED],
  ['security_opt', { security_opt: ['no-new-privileges'] }, host({ SecurityOpt: ['no-new-privileges'] })],
  ['sysctl', { sysctl: { 'net.a': '1' } }, host({ Sysctls: { 'net.a': '1' } })],
  ['ulimit', { ulimit: { nofile: '1:2' } }, host({ Ulimits: [{ Name: 'nofile', Soft: 1, Hard: 2 }] })],
  ['pids_limit', { pids_limit: 7 }, host({ PidsLimit: 7 })],
  ['oom_score_adj', { oom_score_adj: 7 }, host({ OomScoreAdj: 7 })],
  ['cpu_hard_limit cpu_cfs_period', { cpu_hard_limit: true, cpu_cfs_period: 5_000 }, host({ CpuPeriod: 5_000 })],
  ['logging.driver', { logging: { driver: 'journald' } }, host({ LogConfig: { Type: 'journald' } })],
];

const OF_DOCKER: readonly Case[] = [
  ['work_dir', { work_dir: '/srv' }, { WorkingDir: '/srv' }],
  ['interactive', { interactive: true }, { OpenStdin: true }],
  ['healthchecks.disable', { healthchecks: { disable: true } }, { Healthcheck: { Test: ['NONE'] } }],
  ['dns_servers', { dns_servers: ['192.0.2.53'] }, host({ Dns: ['192.0.2.53'] })],
  ['dns_search_domains', { dns_search_domains: ['a.test'] }, host({ DnsSearch: ['a.test'] })],
  ['dns_options', { dns_options: ['rotate'] }, host({ DnsOptions: ['rotate'] })],
  ['network_aliases', { network_aliases: ['web'] }, endpoint({ Aliases: ['web'] })],
  ['mac_address', { mac_address: MAC }, endpoint({ MacAddress: MAC })],
  ['volume_driver', { volume_driver: 'nfs' }, host({ VolumeDriver: 'nfs' }), VOLUMES],
  ['storage_opt', { storage_opt: { size: '1G' } }, host({ StorageOpt: { size: '1G' } })],
  ['shm_size', { shm_size: 4_096 }, host({ ShmSize: 4_096 })],
  [
    'devices.host_path devices.container_path devices.cgroup_permissions',
    { devices: [{ host_path: '/dev/fuse', container_path: '/f', cgroup_permissions: 'r' }] },
    host({ Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/f', CgroupPermissions: 'r' }] }),
  ],
  ['pid_mode', { pid_mode: 'host' }, host({ PidMode: 'host' }), PRIVILEGED],
  ['userns_mode', { userns_mode: 'host' }, host({ UsernsMode: 'host' }), PRIVILEGED],
  ['uts_mode', { uts_mode: 'host' }, host({ UTSMode: 'host' }), PRIVILEGED],
  ['group_add', { group_add: ['audio'] }, host({ GroupAdd: ['audio'] })],
  ['runtime', { runtime: 'runc' }, host({ Runtime: 'runc' })],
  ['cgroupns', { cgroupns: 'private' }, host({ CgroupnsMode: 'private' })],
  ['memory_hard_limit', { memory_hard_limit: 64 }, host({ Memory: 64 * MIB })],
  [
    'logging.type logging.config',
    { logging: { type: 'a', config: { b: 'c' } } },
    host({ LogConfig: { Type: 'a', Config: { b: 'c' } } }),
  ],
  ...['mount', 'mounts'].flatMap((block) =>
    mountCases().map(([keys, mount, request]): Case => {
      const all = keys.replace(/\S+/g, `${block}.$&`);
      return [all, { [block]: [{ target: '/m', ...mount }] }, host({ Mounts: [request] }), VOLUMES];
    }),
  ),
];

function mountCases(): readonly Case[] {
  const driver = { driver_config: { name: 'nfs', options: { o: 'ro' } } };
  return [
    [
      'type target source readonly bind_options.propagation',
      { type: 'bind', source: '/srv', readonly: true, bind_options: { propagation: 'rslave' } },
      { Type: 'bind', Target: '/m', Source: '/srv', ReadOnly: true, BindOptions: { Propagation: 'rslave' } },
    ],
    [
      'tmpfs_options.size tmpfs_options.mode',
      { type: 'tmpfs', tmpfs_options: { size: 9, mode: 448 } },
      { TmpfsOptions: { SizeBytes: 9, Mode: 448 } },
    ],
    [
      'volume_options.no_copy volume_options.labels volume_options.driver_config.name volume_options.driver_config.options',
      { volume_options: { no_copy: true, labels: { a: 'b' }, ...driver } },
      { VolumeOptions: { NoCopy: true, Labels: { a: 'b' }, DriverConfig: { Name: 'nfs', Options: { o: 'ro' } } } },
    ],
  ];
}

const OF_PODMAN: readonly Case[] = [
  ['working_dir', { working_dir: '/srv' }, { WorkingDir: '/srv' }],
  ['static_ips', { static_ips: ['192.0.2.7'] }, endpoint({ IPAMConfig: { IPv4Address: '192.0.2.7' } })],
  ['static_mac', { static_mac: MAC }, endpoint({ MacAddress: MAC })],
  ['tmpfs', { tmpfs: ['/run:size=1m'] }, host({ Tmpfs: { '/run': 'size=1m' } })],
  ['shm_size', { shm_size: '1MiB' }, host({ ShmSize: MIB })],
  ['devices', { devices: ['/dev/fuse'] }, host({ Devices: [{ PathOnHost: '/dev/fuse' }] })],
  ['userns', { userns: 'auto' }, host({ UsernsMode: 'auto' })],
  ['selinux_opts', { selinux_opts: ['disable'] }, host({ SecurityOpt: ['label=disable'] }), UNCONFINED],
  ['apparmor_profile', { apparmor_profile: 'own' }, host({ SecurityOpt: ['apparmor=own'] }), UNCONFINED],
  ['memory_reservation', { memory_reservation: '8MiB' }, host({ MemoryReservation: 8 * MIB })],
  ['memory_swap', { memory_swap: '99MiB' }, host({ MemorySwap: 99 * MIB })],
  ['memory_swappiness', { memory_swappiness: 7 }, host({ MemorySwappiness: 7 })],
  ['logging.options', { logging: { options: { tag: 'a' } } }, host({ LogConfig: { Config: { tag: 'a' } } })],
];

const LABELLED = host({ Binds: including(expect.stringMatching(/:\/local:z$/)) });
const MOUNTS_HOST = [host({ Binds: including('/srv:/srv') }), { task: { volumes: ['/srv:/srv'] } }] as const;
const IS_PRIVILEGED = [host({ Privileged: true }), { task: { privileged: true } }] as const;
const ADMINISTERS = [host({ CapAdd: including('CAP_NET_ADMIN') }), { task: { cap_add: ['net_admin'] } }] as const;

const OF_BOTH_PLUGINS: readonly Case[] = [
  ['allow_privileged', { allow_privileged: true }, ...IS_PRIVILEGED],
  ['allow_caps', { allow_caps: ['net_admin'] }, ...ADMINISTERS],
  ['volumes.enabled', { volumes: { enabled: true } }, ...MOUNTS_HOST],
  ['volumes.selinuxlabel', { volumes: { selinuxlabel: 'z' } }, LABELLED],
  ['extra_labels', { extra_labels: ['job_name'] }, { Labels: { 'com.hashicorp.nomad.job_name': 'shop' } }],
];

const DISK = host({ Devices: [{ PathOnHost: '/dev/sdz' }] });

const OF_DOCKER_PLUGIN: readonly Case[] = [
  ['allow_devices', { allow_devices: ['/dev/sd*'] }, DISK, { task: { devices: [{ host_path: '/dev/sdz' }] } }],
  ['allow_runtimes', { allow_runtimes: ['crun'] }, host({ Runtime: 'crun' }), { task: { runtime: 'crun' } }],
  [
    'logging.type logging.config',
    { logging: { type: 'a', config: { b: 'c' } } },
    host({ LogConfig: { Type: 'a', Config: { b: 'c' } } }),
  ],
  ['oom_score_adj', { oom_score_adj: 7 }, host({ OomScoreAdj: 7 })],
  [
    'allowed_modes.pid',
    { allowed_modes: { pid: ['host'] } },
    host({ PidMode: 'host' }),
    { task: { pid_mode: 'host' } },
  ],
  [
    'allowed_modes.ipc',
    { allowed_modes: { ipc: ['host'] } },
    host({ IpcMode: 'host' }),
    { task: { ipc_mode: 'host' } },
  ],
  [
    'allowed_modes.userns',
    { allowed_modes: { userns: ['host'] } },
    host({ UsernsMode: 'host' }),
    { task: { userns_mode: 'host' } },
  ],
  [
    'allowed_modes.uts',
    { allowed_modes: { uts: ['host'] } },
    host({ UTSMode: 'host' }),
    { task: { uts_mode: 'host' } },
  ],
];

const OF_PODMAN_PLUGIN: readonly Case[] = [
  ['allow_devices', { allow_devices: ['/dev/sd*'] }, DISK, { task: { devices: ['/dev/sdz'] } }],
  [
    'logging.driver logging.options',
    { logging: { driver: 'a', options: { b: 'c' } } },
    host({ LogConfig: { Type: 'a', Config: { b: 'c' } } }),
  ],
  ['dns_servers', { dns_servers: ['192.0.2.53'] }, host({ Dns: ['192.0.2.53'] })],
];

const OF_OPTIONS: readonly Case[] = [
  ['docker.privileged.enabled', { 'docker.privileged.enabled': 'true' }, ...IS_PRIVILEGED],
  ['docker.caps.allowlist', { 'docker.caps.allowlist': 'chown,net_admin' }, ...ADMINISTERS],
  ['docker.caps.whitelist', { 'docker.caps.whitelist': 'chown,net_admin' }, ...ADMINISTERS],
  ['docker.volumes.enabled', { 'docker.volumes.enabled': 'true' }, ...MOUNTS_HOST],
  ['docker.volumes.selinuxlabel', { 'docker.volumes.selinuxlabel': 'z' }, LABELLED],
];

const of = (driver: string, ...lists: readonly (readonly Case[])[]) =>
  lists
    .flat()
    .map(([keys, settings, request, context = {}]) => [driver, keys, { settings, request, ...context }] as const);

let subject: DriverUnderTest;
let control: DriverUnderTest;
beforeEach(() => {
  [subject, control] = [new DriverUnderTest(), new DriverUnderTest()];
});
afterEach(() => Promise.all([subject.close(), control.close()]));

/** The request that creates the container; the error if the driver refuses the task. */
async function created(on: DriverUnderTest, task: Fields = {}, surroundings: Fields = {}): Promise<unknown> {
  const refusal = await on.start(task, surroundings).catch((error: unknown) => ({ error }));
  return on.requests('POST /containers/create')[0]?.body ?? refusal;
}

test.each([...of('docker', OF_BOTH, OF_DOCKER), ...of('podman', OF_BOTH, OF_PODMAN)])(
  '%s: the task setting %s reaches the engine',
  async (driver, _keys, { settings, request, plugin, surroundings }) => {
    expect(await created(await subject.configure(driver, plugin), settings, surroundings)).toMatchObject(request);
    expect(await created(await control.configure(driver, plugin), {}, surroundings)).not.toMatchObject(request);
  },
);

test.each([
  ...of('docker', OF_BOTH_PLUGINS, OF_DOCKER_PLUGIN),
  ...of('podman', OF_BOTH_PLUGINS, OF_PODMAN_PLUGIN),
  ...of('options', OF_OPTIONS),
])('%s: the node setting %s changes what reaches the engine', async (driver, _keys, { settings, request, task }) => {
  expect(await created(await subject.configure(driver, settings), task)).toMatchObject(request);
  expect(await created(await control.configure(driver), task)).not.toMatchObject(request);
});

const LABELED_MOUNT = { source: '/srv/a', target: '/a', readOnly: true, propagation: 'private', selinuxLabel: 'Z' };

test('podman relabels a host volume with selinux_label, and docker does not', async () => {
  const surroundings = { mounts: [LABELED_MOUNT] };
  const podman = await created(await subject.configure('podman'), {}, surroundings);
  expect(podman).toMatchObject(host({ Binds: including('/srv/a:/a:ro,rprivate,Z') }));
  const asMount = host({ Mounts: including(expect.objectContaining({ Source: '/srv/a' })) });
  expect(podman).not.toMatchObject(asMount);
  expect(await created(await control.configure('docker'), {}, surroundings)).toMatchObject(asMount);
});

test('the target of a labeled volume cannot add options', async () => {
  const mounts = [{ ...LABELED_MOUNT, target: '/a:U' }];
  await expect((await subject.configure('podman')).start({}, { mounts })).rejects.toThrow(/cannot contain colons/);
});

const IN_GROUP = {
  network: { namespace: '/proc/1/ns/net', containerId: 'holder', address: '172.26.64.2', hostname: '' },
};

test.each([
  ['cpu_cfs_period', { cpu_cfs_period: 5_000 }, {}],
  ['image_pull_timeout', { image_pull_timeout: 'soon' }, {}],
  ['hostname', { hostname: 'web' }, IN_GROUP],
  ['dns_servers', { dns_servers: ['192.0.2.53'] }, IN_GROUP],
  ['dns_options', { dns_options: ['rotate'] }, { dns: { servers: ['192.0.2.53'], searches: [], options: [] } }],
])('%s is an event of the task where it cannot apply', async (key, settings, surroundings) => {
  await (await subject.configure('docker')).start(settings, surroundings);
  expect(subject.events).toEqual([expect.stringContaining(`${key} has no effect`)]);
});
