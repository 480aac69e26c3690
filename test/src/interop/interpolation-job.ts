/** Labels, keys and task names have hyphens and dots, and each is referred to in all its spellings. */
const PORTS = ['a-b', 'a_b', 'c.d', 'o-t_p-q', 'o_t_p_q'].flatMap((label) =>
  ['PORT', 'HOST_PORT', 'IP', 'HOST_IP', 'ADDR', 'HOST_ADDR', 'ALLOC_PORT', 'ALLOC_IP'].map(
    (kind) => `${kind}_${label}`,
  ),
);
const META = ['j-k', 'J-K', 'j_k', 'J_K', 'g.k', 'G.K', 'task', 'over', 'node', 'in_dc1'].map((key) => `META_${key}`);
const OF_ALLOCATION = [
  'ALLOC_ID',
  'SHORT_ALLOC_ID',
  'ALLOC_NAME',
  'ALLOC_INDEX',
  'ALLOC_DIR',
  'TASK_DIR',
  'SECRETS_DIR',
  'TASK_NAME',
  'GROUP_NAME',
  'JOB_ID',
  'JOB_NAME',
  'JOB_PARENT_ID',
  'NAMESPACE',
  'REGION',
  'DC',
  'PARENT_CGROUP',
  'UNIX_ADDR',
  'CPU_LIMIT',
  'MEMORY_LIMIT',
  'MEMORY_MAX_LIMIT',
  'TOKEN',
];
const OF_NODE = ['unique.id', 'unique.name', 'region', 'datacenter', 'class', 'pool'].map((name) => `node.${name}`);

/** Variables of the task's `env`. */
const OWN = { OWN: 'own', 'own-h': 'hyphen', 'own.d': 'dot' } as const;

const NAMES: readonly string[] = [
  ...[...OF_ALLOCATION, ...PORTS, ...META].map((name) => `NOMAD_${name}`),
  ...OF_NODE,
  ...Object.keys(OWN),
  'attr.kernel.name',
  'meta.r-k',
  'meta.none',
  'own_h',
  'OF_AGENT',
  'UNKNOWN',
];

/** Nomad fails a task whose driver settings have an unknown name. Tokens are left out of them by Steppe. */
export const inConfig = (known: readonly string[]): readonly string[] => known.filter((name) => name !== 'NOMAD_TOKEN');

const references = (names: readonly string[]): readonly string[] => names.map((name) => `${name}=\${${name}}`);
/** One reference of each kind, for places that hold short texts. */
const FEW = '${node.datacenter}.${meta.r-k}.${NOMAD_JOB_ID}.${NOMAD_META_j_k}.${NOMAD_PORT_a_b}.${own-h}';
const SYNTAX = '${env["own-h"]} ${meta["r-k"]} ${attr["kernel"]["name"]} ${ OWN } $${OWN} $$${OWN} $$ %%{OWN}';

const RESOURCES = { CPU: 20, MemoryMB: 32 };
const TIMES = { Interval: 1e9, Timeout: 1e9 };

const service = (name: string): object => ({
  Name: `${name}-\${node.datacenter}`,
  Provider: 'nomad',
  Address: '${meta.address}',
  PortLabel: 'server',
  Tags: references(NAMES),
  Checks: [{ Type: 'http', Path: `/check/${name}`, Header: { 'X-Values': [references(NAMES).join('|')] }, ...TIMES }],
});

export interface InterpolationJobOptions {
  /** Port of the loopback server for checks and artifact downloads. */
  readonly port: number;
  /** The names to use in driver settings. */
  readonly configNames: readonly string[];
}

/** A job with references in every place. Its tasks write what they get to `alloc/data`. */
export function interpolationJob({ port, configNames }: InterpolationJobOptions): object {
  const all = references(NAMES).join('|');
  const script = [
    'cd "$NOMAD_ALLOC_DIR/data"',
    'tr "\\0" "\\n" </proc/$$/environ >process',
    'printf %s "$0" >config',
    'printf %s "$1" >syntax',
    'ls "$NOMAD_TASK_DIR" >files',
    'touch main-done',
    'exec sleep 600',
  ].join('; ');
  const main = {
    Name: 'm-t',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', script, references(configNames).join('|'), SYNTAX] },
    Resources: RESOURCES,
    // Entries of one block see each other in a random order in Nomad, so those references are left out.
    Env: { ...OWN, IN_ENV: references(NAMES.filter((name) => !Object.hasOwn(OWN, name))).join('|') },
    Meta: { task: 'task', over: 'task', all: references(NAMES.filter((name) => !name.includes('_META_'))).join('|') },
    Identity: { Name: 'default', Env: true },
    Identities: [{ Name: 'other', Audience: ['a'], File: true, Filepath: 'local/identity-${node.datacenter}' }],
    Artifacts: [
      {
        GetterSource: `http://127.0.0.1:${port}/artifact/${FEW}`,
        GetterHeaders: { 'X-Values': all },
        GetterMode: 'file',
        RelativeDest: `local/artifact-${FEW}`,
      },
    ],
    Templates: [
      {
        DestPath: '${NOMAD_ALLOC_DIR}/data/template',
        EmbeddedTmpl: NAMES.map((name) => `${name}={{env "${name}"}}`).join('|'),
      },
      { DestPath: `local/template-${FEW}`, SourcePath: `local/artifact-${FEW}` },
    ],
    Services: [service('task')],
  };
  const isolated = {
    Name: 'o-t',
    Driver: 'exec',
    Config: {
      command: '/bin/sh',
      args: ['-c', '{ cat /etc/resolv.conf; echo /mount*; } >/alloc/data/isolated; sleep 600'],
    },
    Resources: { ...RESOURCES, Networks: [{ ReservedPorts: [{ Label: 'p-q', Value: 29_003 }] }] },
    Env: OWN,
    VolumeMounts: [{ Volume: 'v', Destination: `/mount-${FEW}` }],
  };
  const network = {
    ReservedPorts: [
      { Label: 'server', Value: port },
      { Label: 'a-b', Value: 29_001, To: 81 },
      { Label: 'c.d', Value: 29_002, HostNetwork: '${meta.network}' },
    ],
    DNS: { Servers: ['${meta.address}'], Searches: [FEW], Options: ['${NOMAD_TASK_NAME}'] },
  };
  return {
    ID: 'every',
    Meta: { 'j-k': 'job', over: 'job', node: '${node.class}', 'in_${node.datacenter}': 'key' },
    TaskGroups: [
      {
        Name: 'g',
        Meta: { 'g.k': 'group', over: 'group' },
        Networks: [network],
        Volumes: { v: { Name: 'v', Type: 'host', Source: 'volume' } },
        Services: [service('group')],
        Tasks: [main, isolated].map((task) => ({ ...task, KillTimeout: 1e9 })),
      },
    ],
  };
}
