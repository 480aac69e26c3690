import { expect, test } from '@jest/globals';
import { canonicalJob } from '../canonical-job.js';
import { driverSettingWarnings } from '../driver-warnings.js';
import { parseJobHcl } from '../file/parse-job-hcl.js';
import { JOB_WIRE } from '../job.js';

const REQUIRED: Record<string, string> = { docker: 'image', podman: 'image', node: 'module' };
const GROUP = 'network { ; port "http" {} ; } ; volume "v" { ; type = "host" ; source = "v" ; }';
const mountAt = (path: string, more = ''): string =>
  `volume_mount { ; volume = "v" ; destination = "${path}" ; ${more} ; }`;

const template = (data: string, destination = 'local/a'): string =>
  `template { ; data = "${data}" ; destination = "${destination}" ; }`;

function warnings(driver: string, config: string, task = ''): readonly string[] {
  const required = config.startsWith('image =') ? '' : `${REQUIRED[driver] ?? 'command'} = "x"`;
  const file = `job "j" { ; group "g" { ; ${GROUP} ; task "t" { ; driver = "${driver}" ; ${task} ; config { ; ${required} ; ${config} ; } ; } ; } ; }`;
  const job = canonicalJob(parseJobHcl(file.replaceAll(';', '\n')), { priority: 50, region: 'global' });
  return driverSettingWarnings(job);
}

test.each([
  ['exec', 'args = "-v"', 'args must be a list of strings'],
  ['exec', 'pid_mode = "none"', 'pid_mode must be private or host'],
  ['raw_exec', 'work_dir = "local"', 'work_dir must be an absolute path'],
  ['node', 'heartbeat = "soon"', 'heartbeat must be a duration'],
  ['node', 'heartbeat = "1ms"', 'at least 100ms'],
  ['node', 'isolation = "thread" ; work_dir = "/srv"', 'a thread cannot have a work_dir'],
  ['docker', 'image = "Shop:1"', 'not the name of an image'],
  ['docker', 'privileged = "yes"', 'privileged must be true or false'],
  ['docker', 'shm_size = "64m"', 'shm_size must be a number'],
  ['podman', 'shm_size = "lots"', 'which is not a size'],
  ['docker', 'isolation = "hyperv"', 'not possible on Linux'],
  ['docker', 'image = "docker://shop"', 'only the driver podman'],
  ['docker', 'ulimit { ; nofile = "2:1" ; }', 'above its hard limit'],
  ['docker', 'mount { ; bind_options { ; propagation = "both" ; } ; }', 'propagation must be'],
  ['raw_exec', 'oom_score_adj = -5', 'from 0 to 1000'],
  ['exec', 'work_dir = "local/${NOMAD_TASK_NAME}"', 'must be an absolute path'],
  ['docker', 'labels = ["a"]', 'labels must be a map'],
  ['docker', 'ports = ["web"]', 'ports has "web", which no network block defines'],
  ['docker', 'port_map { ; http = 80 ; }', 'use ports instead'],
  ['docker', 'volumes = ["/data"]', 'not SOURCE:DESTINATION'],
  ['docker', 'mount { ; type = "bind" ; read_only = true ; }', 'no setting "mount.read_only"'],
  ['docker', 'mount { ; type = "nfs" ; }', 'mount.type must be'],
  ['docker', 'mount { ; type = "tmpfs" ; source = "a" ; }', 'cannot have a source'],
  ['docker', 'mount { ; target = "/a,b" ; }', 'cannot contain commas'],
  ['docker', 'devices = [{ container_path = "/dev/a" }]', 'needs a host_path'],
  ['docker', 'ulimit { ; nofile = "many" ; }', 'the ulimit "nofile"'],
  ['docker', 'memory_hard_limit = 10', 'less than resources.memory'],
  ['docker', 'cpu_hard_limit = true ; cpu_cfs_period = 10', 'cpu_cfs_period must be'],
  ['podman', 'static_mac = "1"', 'not a MAC address'],
  ['podman', 'auth { ; tls_verify = false ; }', 'tls_verify = false is not supported'],
])('%s with %s gets a warning', (driver, config, problem) => {
  expect(warnings(driver, config)).toEqual([expect.stringContaining(problem)]);
});

test.each([
  ['docker', mountAt('data'), 'an absolute path to mount at'],
  ['exec', template('{{ now | sprig_unixEpoch }}'), 'function "sprig_unixEpoch" is not supported'],
  ['exec', template('{{ plugin 1 }}'), 'function "plugin" is not supported'],
  ['exec', template('', '.steppe/a'), 'reserved for the agent'],
  ['raw_exec', mountAt('/data'), 'needs a driver that isolates the file system'],
  ['exec', mountAt('/data', 'propagation_mode = "bidirectional"'), 'needs a container'],
  ['exec', mountAt('${NOMAD_TASK_DIR}/../proc/sys'), 'cannot be mounted at /proc/sys'],
  ['exec', 'csi_plugin { ; id = "a" ; type = "node" ; }', 'a node plugin cannot mount volumes from a sandbox'],
  ['docker', 'csi_plugin { ; id = "a" ; type = "node" ; mount_dir = "/local/csi/" ; }', 'must differ'],
])('%s with the block %s gets a warning', (driver, task, problem) => {
  expect(warnings(driver, '', task)).toEqual([expect.stringContaining(problem)]);
});

test.each([
  ['exec', 'args = [1, true, "a"] ; work_dir = "${NOMAD_TASK_DIR}"', mountAt('${NOMAD_ALLOC_DIR}/a')],
  [
    'docker',
    'image = "${meta.Registry}/shop" ; privileged = "true" ; shm_size = "64" ; ports = ["http"]',
    mountAt('/proc/a'),
  ],
  [
    'docker',
    'image = "r.example:5000/shop:V1" ; ulimit { ; nofile = "1024:2048" ; core = -1 ; } ; labels { ; a = 1 ; }',
    '',
  ],
  ['podman', 'image = "docker://shop" ; entrypoint = "sh" ; shm_size = "64m" ; devices = ["/dev/fuse"]', ''],
  [
    'docker',
    'image_pull_timeout = 300',
    template('partitions {{ key \\"partitions\\" }} {{ $peerings.partitions }} {{/* peerings */}}'),
  ],
  ['exec', '', template('{{ $épartitions := 1 }}{{/* }} {{ partitions }} */}}')],
  ['podman', 'image = "oci-archive:local/Shop.tar"', ''],
])('%s with %s gets none', (driver, config, task) => {
  expect(warnings(driver, config, task)).toEqual([]);
});

test('the ports of a group are read once, however many tasks it has', () => {
  const task = { Driver: 'docker', Config: { image: 'x', ports: ['http'] } };
  const job = JOB_WIRE.decode({ TaskGroups: [{ Tasks: [task, task, task] }] }, 'Job');
  let reads = 0;
  const port = {
    get label() {
      reads += 1;
      return 'http';
    },
  };
  const taskGroups = job.taskGroups.map((group) => ({
    ...group,
    networks: [{ reservedPorts: [], dynamicPorts: [port] }] as never,
  }));
  expect([driverSettingWarnings({ ...job, taskGroups }), reads]).toEqual([[], 1]);
});
