import { goQuote, shorten } from '@steppe/values';
import { parseByteSize } from '../../values/byte-size.js';
import { parseImageName } from '../image-name.js';
import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';
import { attempt, isOutside, literals, objects, type Fields } from './config-values.js';
import { MAX_TASK_MOUNTS } from './mounts.js';

type Rule = readonly [keys: readonly string[], isValid: (text: string) => boolean, wanted: string];

const matches =
  (pattern: RegExp) =>
  (text: string): boolean =>
    pattern.test(text);
const isImage = (text: string): boolean =>
  /^(?:oci|docker)-archive:/.test(text) || parseImageName(text.replace(/^(?:https|docker):\/\//, '')) !== undefined;

/** What each text of a setting must be. */
const RULES: readonly Rule[] = [
  [['image'], isImage, 'the name of an image, in lowercase'],
  [['command'], (text) => text.trim() === text, 'a program without spaces around it'],
  [['volumes'], matches(/^[^:]*:\//), 'SOURCE:DESTINATION with an absolute destination'],
  [['work_dir', 'working_dir', 'tmpfs'], matches(/^\//), 'an absolute path'],
  [['isolation'], () => false, 'possible on Linux'],
  [
    ['memory_reservation', 'memory_swap', 'shm_size'],
    (text) => !Number.isNaN(Number(text)) || attempt(parseByteSize, text) !== undefined,
    'a size',
  ],
  [['extra_hosts'], matches(/^[^:]+:./), 'NAME:ADDRESS'],
  [['security_opt'], matches(/^no-new-privileges$|[=:]/), 'NAME=VALUE'],
  [['ipv4_address'], matches(/^\d{1,3}(?:\.\d{1,3}){3}$/), 'an IPv4 address'],
  [['ipv6_address'], (text) => text.includes(':') && /^[\da-f:.]+(?:%.+)?$/i.test(text), 'an IPv6 address'],
  [['mac_address', 'static_mac'], matches(/^[\da-f]{2}([:-])[\da-f]{2}(?:\1[\da-f]{2}){4}$/i), 'a MAC address'],
];

const quoted = (text: string): string => goQuote(shorten(text));

/** The settings of a `docker` or `podman` task that every node refuses. */
export function* containerProblems(task: Task, group: TaskGroup): Generator<string> {
  const { config, resources } = task;
  for (const [keys, isValid, wanted] of RULES) {
    for (const key of keys) {
      for (const text of literals(config[key]))
        if (!isValid(text)) yield `${key} has ${quoted(text)}, which is not ${wanted}`;
    }
  }
  for (const [name, value] of objects(config['ulimit']).flatMap((each) => Object.entries(each))) {
    if (value === '' || literals(value).some((text) => !/^-?\d+(?::-?\d+(?::|$)|$)/.test(text)))
      yield `the ulimit ${quoted(name)} must be LIMIT or SOFT:HARD`;
    const [soft = 0, hard = -1] = literals(value).join().split(':').map(Number);
    if (hard >= 0 && soft > hard) yield `the soft ulimit ${quoted(name)} is above its hard limit`;
  }
  const [period, hardLimit] = [numberOf(config['cpu_cfs_period']), numberOf(config['memory_hard_limit'])];
  if (isSet(config['cpu_hard_limit']) && period !== 0 && (period < 1_000 || period > 1_000_000))
    yield 'cpu_cfs_period must be from 1000 to 1000000';
  if (isOutside(config['oom_score_adj'], -1_000, 1_000)) yield 'oom_score_adj must be an integer from -1000 to 1000';
  if (isOutside(config['memory_swappiness'], -1, 100)) yield 'memory_swappiness must be an integer up to 100';
  if (task.driver === 'docker' && /^(?:docker:\/\/|(?:oci|docker)-archive:)/.test(literals(config['image']).join()))
    yield 'only the driver podman takes an image with a transport';
  if (hardLimit > 0 && hardLimit < (resources?.memoryMb ?? 0)) yield 'memory_hard_limit is less than resources.memory';
  if (objects(config['auth']).some((auth) => literals(auth['tls_verify']).length > 0 && !isSet(auth['tls_verify'])))
    yield 'auth.tls_verify = false is not supported; list the registry as insecure in the configuration of podman';
  yield* portProblems(task, group);
  yield* fileProblems(task);
}

const numberOf = (value: unknown): number => Number(literals(value)[0] ?? 0);
const isSet = (value: unknown): boolean => /^(?:true|1)$/.test(literals(value)[0] ?? '');

const labelsOf = (networks: TaskGroup['networks']): ReadonlySet<string> =>
  new Set(
    networks.flatMap(({ reservedPorts, dynamicPorts }) =>
      [...reservedPorts, ...dynamicPorts].map(({ label }) => label),
    ),
  );

/** A group can have thousands of tasks and of ports. */
const groupLabels = new WeakMap<TaskGroup, ReadonlySet<string>>();

function* portProblems({ config, resources }: Task, group: TaskGroup): Generator<string> {
  const own = labelsOf(resources?.networks ?? []);
  if (own.size === 0 && objects(config['port_map']).some((each) => Object.keys(each).length > 0))
    yield 'port_map cannot map the ports of a group; use ports instead';
  const shared = groupLabels.get(group) ?? labelsOf(group.networks);
  groupLabels.set(group, shared);
  for (const label of literals(config['ports']))
    if (!own.has(label) && !shared.has(label)) yield `ports has ${quoted(label)}, which no network block defines`;
}

function* fileProblems({ config, volumeMounts }: Task): Generator<string> {
  const mounts = [...objects(config['mount']), ...objects(config['mounts'])];
  const count = mounts.length + [config['volumes'] ?? []].flat().length + volumeMounts.length;
  if (count > MAX_TASK_MOUNTS) yield `a task may have ${MAX_TASK_MOUNTS} volumes and mounts, got ${count}`;
  for (const mount of mounts) yield* blockProblems(mount);
  for (const device of objects(config['devices'])) {
    if ((device['host_path'] ?? '') === '') yield 'devices needs a host_path';
    if (literals(device['cgroup_permissions']).some((text) => !/^[rwm]*$/.test(text)))
      yield 'devices.cgroup_permissions may have only the letters r, w and m';
  }
  const targets = [...mounts.map(({ target }) => target), ...volumeMounts.map(({ destination }) => destination)];
  for (const path of literals(targets))
    if (!path.startsWith('/')) yield `a container needs an absolute path to mount at, not ${quoted(path)}`;
  for (const path of literals([...targets, ...mounts.map(({ source }) => source)]))
    if (/[,"\r\n]/.test(path)) yield `a mount cannot contain commas, quotes or newlines: ${quoted(path)}`;
}

function* blockProblems({ type, source, bind_options: options }: Fields): Generator<string> {
  if (
    literals(objects(options).map(({ propagation }) => propagation)).some(
      (text) => !/^r?(?:private|shared|slave)$/.test(text),
    )
  )
    yield 'propagation must be private, shared or slave, with or without an r in front';
  if (literals(type).some((text) => !['bind', 'volume', 'tmpfs'].includes(text)))
    yield 'mount.type must be bind, volume or tmpfs';
  if (type === 'tmpfs' && literals(source).length > 0) yield 'a mount of the type tmpfs cannot have a source';
}
