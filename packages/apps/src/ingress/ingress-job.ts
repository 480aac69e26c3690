import { INGRESS_META } from '@steppe/domain/internal';
import { attributes, block, named } from '../jobs/hcl-text.js';
import { CERTIFICATES, hasIssuerTask, INGRESS, type IngressSettings } from './ingress-settings.js';
import { ACME_CA_FILE, PRIVATE_PORT, READY_HOST, VOLUME_DIRECTORY } from './layout.js';
import { issuerArguments, proxyArguments } from './traefik-arguments.js';

export const PROXY_TASK = 'traefik';
export const ISSUER_TASK = 'issuer';
export const CONTROLLER_TASK = 'controller';
const MOUNT = block('volume_mount', attributes({ volume: CERTIFICATES, destination: VOLUME_DIRECTORY }));
const IDENTITY = block('identity', attributes({ env: true }));
/** The proxy serves without the other tasks, so their failures must not end it. */
const RESTART_FOR_EVER = block('restart', attributes({ mode: 'delay', attempts: 5, interval: '30s', delay: '1s' }));

/** Reading services needs `read-job`. The controller also reads the addresses of nodes, and stores certificates. */
export function policyText(namespaces: readonly string[], hasController = false): string {
  const variables = block(
    'variables',
    named('path', 'certificates/*', attributes({ capabilities: ['list', 'read', 'write', 'destroy'] })),
  );
  const rules = [...new Set([...namespaces, ...(hasController ? [INGRESS] : [])])].map((name) =>
    named(
      'namespace',
      name,
      namespaces.includes(name) ? attributes({ capabilities: ['read-job'] }) : '',
      hasController && name === INGRESS ? variables : '',
    ),
  );
  return `${[...rules, ...(hasController ? [block('node', attributes({ policy: 'read' }))] : [])].join('\n\n')}\n`;
}

export interface IngressPlacement {
  readonly nodeId: string;
  readonly volume: string;
  /** That of the proxy, in MiB. */
  readonly memory: number;
  readonly autoRevert: boolean;
  /** Whether it starts before the old one stops, which needs another node. */
  readonly hasCanary: boolean;
}

export function ingressText(settings: IngressSettings, placement: IngressPlacement): string {
  const { nodeId, volume, memory, autoRevert, hasCanary } = placement;
  const { controller, ca, email, server } = settings;
  const hasIssuer = hasIssuerTask(settings);
  const template = ca === '' ? '' : block('template', attributes({ destination: ACME_CA_FILE, data: ca }));
  const times = { interval: '2s', timeout: '5s' };
  const ports = {
    http: 80,
    https: 443,
    ...(controller && { private: PRIVATE_PORT }),
    ...(hasIssuer && { issuer: undefined }),
  };
  const group = named(
    'group',
    'proxy',
    `# The tasks do not see the settings, so a change of the namespaces does not restart them.\n${block('meta', attributes({ [INGRESS_META]: '' }))}`,
    block(
      'update',
      attributes({
        min_healthy_time: '3s',
        healthy_deadline: '3m',
        progress_deadline: '0s',
        auto_revert: autoRevert,
        ...(hasCanary && { canary: 1, auto_promote: true }),
      }),
    ),
    `# After a move, time for the private names to follow.\nshutdown_delay = "4s"`,
    block('restart', attributes({ attempts: 2, interval: '1m', delay: '1s' })),
    block('reschedule', attributes({ delay: '5s', max_delay: '1m' })),
    block(
      'network',
      ...Object.entries(ports).map(([label, port]) => named('port', label, attributes({ static: port }))),
    ),
    block(
      'service',
      attributes({ name: INGRESS, provider: 'nomad', port: 'https' }),
      controller === undefined
        ? block('check', attributes({ type: 'tcp', ...times }))
        : block(
            'check',
            attributes({ type: 'http', port: 'private', path: '/', task: PROXY_TASK, ...times }),
            block('header', attributes({ Host: [READY_HOST] })),
          ),
    ),
    named(
      'volume',
      CERTIFICATES,
      attributes({
        type: 'host',
        source: volume,
        access_mode: 'single-node-multi-writer',
        attachment_mode: 'file-system',
      }),
    ),
    named(
      'task',
      PROXY_TASK,
      ...traefikText(settings, proxyArguments(settings), { cpu: 200, memory }),
      ...(controller === undefined ? [IDENTITY, template] : []),
    ),
    ...(controller === undefined
      ? []
      : [
          hasIssuer ? issuerText(settings, template) : '',
          named(
            'task',
            CONTROLLER_TASK,
            ...programText(controller, 'run', hasIssuer ? 192 : 320),
            lifecycle('prestart', true),
            RESTART_FOR_EVER,
            IDENTITY,
            block('env', attributes({ ACME_SERVER: server, ACME_EMAIL: hasIssuer ? undefined : email })),
            hasIssuer ? '' : template,
          ),
          named('task', 'wait', ...programText(controller, 'wait', 96), lifecycle('prestart', false)),
        ]),
  );
  return `${named(
    'job',
    INGRESS,
    attributes({ namespace: INGRESS, priority: 80, node_pool: 'all' }),
    block('meta', attributes({ [INGRESS_META]: JSON.stringify(settings) })),
    onNode(nodeId),
    group,
  )}\n`;
}

const issuerText = (settings: IngressSettings, template: string): string =>
  named(
    'task',
    ISSUER_TASK,
    // The controller reads its file, and runs as this user.
    settings.driver === 'exec' ? '' : attributes({ user: '65534' }),
    ...traefikText(settings, issuerArguments(settings), { cpu: 50, memory: 128 }),
    lifecycle('poststart', true),
    RESTART_FOR_EVER,
    template,
  );

export const TRIAL_JOB = `${INGRESS}-trial`;

/** A job that only prints the version of Traefik. It also pulls the image, if the node lacks it or `pullsAgain` is set. */
export function trialText({ driver, source }: IngressSettings, nodeId: string, pullsAgain: boolean): string {
  const task = named(
    'task',
    PROXY_TASK,
    attributes({ driver }),
    configText({ driver, source }, ['version'], pullsAgain ? { force_pull: true } : {}),
    block('resources', attributes({ cpu: 50, memory: 128 })),
  );
  const once = ['restart', 'reschedule'].map((name) => block(name, attributes({ attempts: 0 })));
  return `${named('job', TRIAL_JOB, attributes({ namespace: INGRESS, type: 'batch', node_pool: 'all' }), onNode(nodeId), named('group', 'proxy', ...once, task))}\n`;
}

const onNode = (id: string): string => block('constraint', attributes({ attribute: '${node.unique.id}', value: id }));

const configText = (
  { driver, source }: Pick<IngressSettings, 'driver' | 'source'>,
  args: readonly string[],
  ofImage: object = {},
): string =>
  block(
    'config',
    attributes(
      driver === 'exec' ? { command: source, args } : { image: source, network_mode: 'host', args, ...ofImage },
    ),
  );

const lifecycle = (hook: string, sidecar: boolean): string => block('lifecycle', attributes({ hook, sidecar }));

const traefikText = (
  { driver, source, updates }: IngressSettings,
  args: readonly string[],
  resources: Readonly<Record<'cpu' | 'memory', number>>,
): readonly string[] => [
  // Traefik gives open requests 10 seconds.
  attributes({ driver, kill_timeout: '15s' }),
  configText({ driver, source }, args),
  // Without a limit, Go lets its heap grow to twice what is in use. A changed variable replaces the allocation.
  block(
    'env',
    attributes({ GOMEMLIMIT: `${Math.floor(resources.memory * 0.85)}MiB`, STEPPE_UPDATES: updates?.toString() }),
  ),
  MOUNT,
  block('resources', attributes(resources)),
];

const programText = (
  { source, module }: NonNullable<IngressSettings['controller']>,
  role: string,
  memory: number,
): readonly string[] => [
  attributes({ driver: 'node' }),
  block(
    'config',
    attributes({ isolation: 'sandbox', module: `local/program/${module}`, args: [role], heartbeat: '1m' }),
  ),
  block('artifact', attributes({ source, destination: 'local/program' })),
  MOUNT,
  block('resources', attributes({ cpu: 100, memory })),
];
