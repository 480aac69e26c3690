// Builds the job of the ingress, its ACL policy, and the job that tries a Traefik before it is used.
import type { JobInput, TaskGroupInput, TaskInput } from '@steppe/api';
import { PRIVATE_PORTS_META } from '@steppe/domain/internal';
import { INGRESS_META } from '#ingress';
import {
  ACME_CA_FILE,
  CERTIFICATES,
  exportQueueOf,
  INGRESS,
  PRIVATE_PORT,
  proxyArguments,
  READY_HOST,
  requestLogVariables,
  VOLUME_DIRECTORY,
  type IngressSettings,
  type NewSettings,
} from '#ingress-job';
import { programTask } from '../built-in/built-in-job.js';
import type { ShippedProgram } from '../built-in/program-files.js';
import { composed, nanoseconds, VOLUME_ACCESS } from '../jobs/app-runtime.js';
import { attributes, block, named } from '../jobs/hcl-text.js';
import { withSource, type JobContent, type SourceStyle } from '../jobs/job-source.js';

export const PROXY_TASK = 'traefik';
export const CONTROLLER_TASK = 'controller';
const TRIAL_JOB = `${INGRESS}-trial`;

/** The ingress outranks ordinary jobs, whose priority is 50. */
const PRIORITY = 80;
const PROXY_CPU_MHZ = 200;
const PROGRAM_MEMORY_MB = { run: 320, wait: 96 };
/** The fraction of the proxy's memory that Go's heap may take. */
const HEAP_FRACTION = 0.85;

const MOUNTS = [{ Volume: CERTIFICATES, Destination: VOLUME_DIRECTORY }];
const seconds = (count: number): number => nanoseconds(count * 1_000);
/** The proxy keeps serving without the controller, so failures of the controller must never fail the allocation. */
const RESTART_FOREVER = { Mode: 'delay', Attempts: 5, Interval: seconds(30), Delay: seconds(1) } as const;

const STYLE: SourceStyle = {
  comments: {
    [`${INGRESS_META}=`]: 'The tasks do not see the settings, so a change of the namespaces does not restart them.',
    ShutdownDelay: 'After a move, time for the private names to follow.',
  },
  implied: ['Operand'],
  inMinutes: ['interval', 'max_delay', 'healthy_deadline'],
  objects: [],
};

/**
 * The ACL policy of the controller. It needs `read-job` to read services, reads the addresses of nodes, and stores
 * certificates.
 */
export function policyText(namespaces: readonly string[]): string {
  const variables = block(
    'variables',
    named('path', 'certificates/*', attributes({ capabilities: ['list', 'read', 'write', 'destroy'] })),
  );
  const rules = [...new Set([...namespaces, INGRESS])].map((name) =>
    named(
      'namespace',
      name,
      namespaces.includes(name) ? attributes({ capabilities: ['read-job'] }) : '',
      name === INGRESS ? variables : '',
    ),
  );
  return `${[...rules, block('node', attributes({ policy: 'read' }))].join('\n\n')}\n`;
}

export interface IngressPlacement {
  readonly nodeId: string;
  readonly volume: string;
  /** The memory of the proxy, in MiB. */
  readonly memory: number;
  readonly autoRevert: boolean;
  /** Whether the new allocation starts before the old one stops, which is possible only on another node. */
  readonly hasCanary: boolean;
}

export const ingressJob = (settings: NewSettings, placement: IngressPlacement): JobContent =>
  contentOf(INGRESS, placement.nodeId, proxyGroup(settings, placement), {
    Priority: PRIORITY,
    NodePool: 'all',
    Meta: { [INGRESS_META]: JSON.stringify(settings) },
  });

/** A job that only prints the version of Traefik. It also pulls the image, if the node lacks it or `pullsAgain` is set. */
export function trialJob(settings: IngressSettings, nodeId: string, pullsAgain: boolean): JobContent {
  const task = {
    Name: PROXY_TASK,
    Driver: settings.driver,
    Config: traefikConfig(settings, ['version'], pullsAgain ? { force_pull: true } : {}),
    Resources: { CPU: 50, MemoryMB: 128 },
  };
  const group = { RestartPolicy: { Attempts: 0 }, ReschedulePolicy: { Attempts: 0 }, Tasks: [task] };
  return contentOf(TRIAL_JOB, nodeId, group, { Type: 'batch', NodePool: 'all' });
}

function contentOf(id: string, nodeId: string, group: TaskGroupInput, fields: JobInput): JobContent {
  const Constraints = [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: nodeId }];
  const TaskGroups = [{ Name: 'proxy', ...group }];
  return withSource(composed({ ID: id, Name: id, Namespace: INGRESS, ...fields, Constraints, TaskGroups }), STYLE);
}

function proxyGroup(
  settings: NewSettings,
  { volume, memory, autoRevert, hasCanary }: IngressPlacement,
): TaskGroupInput {
  const ports = Object.entries({ http: 80, https: 443, private: PRIVATE_PORT });
  const times = { Interval: seconds(2), Timeout: seconds(5) };
  const check = {
    Type: 'http',
    PortLabel: 'private',
    Path: '/',
    TaskName: PROXY_TASK,
    ...times,
    Header: { Host: [READY_HOST] },
  };
  return {
    Meta: { [INGRESS_META]: '', [PRIVATE_PORTS_META]: 'private' },
    Update: {
      MinHealthyTime: seconds(3),
      HealthyDeadline: seconds(180),
      ProgressDeadline: 0,
      AutoRevert: autoRevert,
      ...(hasCanary && { Canary: 1, AutoPromote: true }),
    },
    ShutdownDelay: seconds(4),
    RestartPolicy: { Attempts: 2, Interval: seconds(60), Delay: seconds(1) },
    ReschedulePolicy: { Delay: seconds(5), MaxDelay: seconds(60) },
    Networks: [{ ReservedPorts: ports.map(([Label, Value]) => ({ Label, Value })) }],
    Services: [{ Name: INGRESS, Provider: 'nomad', PortLabel: 'https', Checks: [check] }],
    Volumes: { [CERTIFICATES]: { Name: CERTIFICATES, Type: 'host', Source: volume, ...VOLUME_ACCESS } },
    Tasks: tasksOf(settings, memory),
  };
}

function tasksOf(settings: NewSettings, memory: number): readonly TaskInput[] {
  const { controller, ca, email, server, requestLog } = settings;
  return [
    proxyTask(settings, memory),
    {
      Name: CONTROLLER_TASK,
      ...programFields(controller, 'run'),
      RestartPolicy: RESTART_FOREVER,
      Identity: { Env: true },
      Env: {
        ACME_SERVER: server,
        ACME_EMAIL: email,
        ...(requestLog === true && { REQUEST_LOG_QUEUE: `${exportQueueOf(memory)}` }),
      },
      Templates: ca === '' ? null : [{ DestPath: ACME_CA_FILE, EmbeddedTmpl: ca }],
    },
    { Name: 'wait', ...programFields(controller, 'wait') },
  ];
}

const traefikConfig = (
  { driver, source }: IngressSettings,
  args: readonly string[],
  imageOptions = {},
): Record<string, unknown> =>
  driver === 'exec' ? { command: source, args } : { image: source, network_mode: 'host', args, ...imageOptions };

const proxyTask = (settings: IngressSettings, MemoryMB: number): TaskInput => ({
  Name: PROXY_TASK,
  Driver: settings.driver,
  // Traefik gives open requests 10 seconds.
  KillTimeout: seconds(15),
  Config: traefikConfig(settings, proxyArguments(settings, MemoryMB)),
  // Without a limit, Go lets its heap grow to twice what is in use.
  Env: {
    GOMEMLIMIT: `${Math.floor(MemoryMB * HEAP_FRACTION)}MiB`,
    // A changed variable replaces the allocation, which then starts the updated Traefik.
    ...(settings.updates !== undefined && { STEPPE_UPDATES: `${settings.updates}` }),
    ...(settings.requestLog === true && requestLogVariables(exportQueueOf(MemoryMB))),
  },
  VolumeMounts: MOUNTS,
  Resources: { CPU: PROXY_CPU_MHZ, MemoryMB },
});

const programFields = (program: ShippedProgram, role: 'run' | 'wait'): TaskInput => ({
  ...programTask(program, { args: [role], heartbeat: '1m' }),
  VolumeMounts: MOUNTS,
  Resources: { CPU: 100, MemoryMB: PROGRAM_MEMORY_MB[role] },
  Lifecycle: { Hook: 'prestart', Sidecar: role === 'run' },
});
