import { formatDurationMs } from '@steppe/values/internal';
import { routeTags } from '../ingress/routes.js';
import { constraintsText, taskText, type Runtime, type Strings, type TaskCommand } from './app-runtime.js';
import { variablePath } from './deployed-job.js';
import { attributes, block, named } from './hcl-text.js';
import { MIN_HEALTHY_MS, type Settings } from './settings.js';

/** A command that keeps running. */
export interface Process extends TaskCommand {
  /** `web` gets a port and a service. */
  readonly name: string;
  readonly count: number;
}

/** Everything that varies between the services of `steppe deploy`. */
export interface ServiceJob {
  readonly runtime: Runtime;
  readonly settings: Settings;
  readonly meta: Strings;
  readonly domains: readonly string[];
  readonly processes: readonly Process[];
}

const RESTARTS = [
  block('restart', attributes({ attempts: 2, interval: '1m', delay: '1s' })),
  block('reschedule', attributes({ delay: '5s', max_delay: '1m' })),
];

/** The job in HCL. */
export function jobText(job: ServiceJob): string {
  const { runtime, settings, meta, domains, processes } = job;
  const links = domains.map((domain) => block('link', attributes({ label: domain, url: `https://${domain}` })));
  return `${named(
    'job',
    runtime.name,
    attributes(runtime.scope),
    Object.keys(meta).length === 0 ? '' : block('meta', attributes(meta)),
    links.length === 0 ? '' : block('ui', ...links),
    ...constraintsText(runtime, settings.run),
    ...processes.map((process) =>
      named(
        'group',
        process.name,
        attributes({ count: process.count }),
        ...(process.name === 'web' ? webText(job) : [updateText(settings, {}), ...RESTARTS]),
        taskText(runtime, process, variablePath(runtime.name, process.name)),
      ),
    ),
  )}\n`;
}

function webText({ runtime: { name, scope }, settings, domains }: ServiceJob): readonly string[] {
  const { checkPath, hasCanary, port } = settings;
  const check = checkPath === '' ? { type: 'tcp' } : { type: 'http', path: checkPath };
  const tags = [...settings.tags, ...routeTags({ namespace: scope['namespace'] ?? 'default', name, domains })];
  // Proxies that route by tags may not know the results of checks.
  const tagging = tags.length === 0 ? {} : { tags, canary_tags: hasCanary ? ['canary'] : undefined };
  return [
    `# Time for clients to notice the deregistration, and for open requests to end.\nshutdown_delay = "5s"`,
    updateText(settings, hasCanary ? { canary: 1, auto_promote: true } : {}),
    ...RESTARTS,
    block('network', block('port "http"', port === 0 ? '' : attributes({ static: port }))),
    block(
      'service',
      attributes({ name, provider: 'nomad', port: 'http', ...tagging }),
      block('check', attributes({ ...check, task: 'app', interval: '2s', timeout: '2s' })),
    ),
  ];
}

const updateText = ({ healthyDeadlineMs }: Settings, canary: Readonly<Record<string, number | boolean>>): string =>
  block(
    'update',
    attributes({
      ...canary,
      max_parallel: 1,
      auto_revert: true,
      min_healthy_time: formatDurationMs(MIN_HEALTHY_MS),
      healthy_deadline: formatDurationMs(healthyDeadlineMs),
    }),
    '# The first unhealthy instance fails the deployment.\nprogress_deadline = "0s"',
  );
