import { formatDurationMs } from '@steppe/values/internal';
import { INGRESS } from '../ingress/ingress-settings.js';
import { routeTags } from '../ingress/routes.js';
import { processNamed, type AppSpec, type ServiceSettings, type Strings } from '../record/app-spec.js';
import { META, variablePath } from '../record/deployed-job.js';
import { HELPER_VERSION, servesFiles } from '../record/helper-version.js';
import { MIN_HEALTHY_MS } from '../record/settings.js';
import { constraintsText, taskText } from './app-runtime.js';
import { attributes, block, named } from './hcl-text.js';

const RULES = '2';
const RESTARTS = [
  block('restart', attributes({ attempts: 2, interval: '1m', delay: '1s' })),
  block('reschedule', attributes({ delay: '5s', max_delay: '1m' })),
];

/** The service in HCL. @param marks - further keys of its `meta` */
export function jobText(spec: AppSpec, marks: Strings): string {
  const { runtime, settings, domains, processes } = spec;
  const meta = { ...marks, ...metaOf(spec) };
  const waits = settings.workersWait && processNamed(spec, 'web') !== undefined;
  const worker = [
    waits ? block('meta', attributes({ [META.updateAfter]: 'web' })) : '',
    updateText(settings, {}),
    ...RESTARTS,
  ];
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
        ...(process.name === 'web' ? webText(spec) : worker),
        taskText(runtime, process, variablePath(runtime.name, process.name)),
      ),
    ),
  )}\n`;
}

/** What earlier command lines read, and all that remains of the specification in a job file of the user's. */
function metaOf({
  runtime,
  processes,
  entry,
  nodeSetting,
  target,
  framework,
  cron,
  isLegacy,
  rules,
}: AppSpec): Strings {
  const { workDir, cpu, memory } = runtime;
  return {
    ...(entry !== undefined && { [META.entry]: entry }),
    ...(nodeSetting === '' && { [META.node]: nodeSetting }),
    ...(!isLegacy && { [META.rules]: `${rules ?? RULES}` }),
    ...(target !== undefined && { [META.target]: target }),
    ...(processes.some((each) => servesFiles(each, each.env)) && { [META.helper]: `${HELPER_VERSION}` }),
    ...(framework !== undefined && { [META.framework]: framework }),
    ...(Object.keys(cron).length > 0 && { [META.cron]: JSON.stringify(cron) }),
    ...(processes[0]?.workDir !== workDir && { [META.directory]: workDir }),
    ...((processes[0]?.cpu !== cpu || processes[0].memory !== memory) && { [META.resources]: `${cpu} ${memory}` }),
  };
}

function webText({ runtime: { name, scope }, settings, domains }: AppSpec): readonly string[] {
  const { checkPath, hasCanary, port, sticky } = settings;
  const check = checkPath === '' ? { type: 'tcp' } : { type: 'http', path: checkPath };
  const tags = [...settings.tags, ...routeTags({ namespace: scope['namespace'] ?? 'default', name, domains, sticky })];
  // Proxies that route by tags may not know the results of checks.
  const tagging = tags.length === 0 ? {} : { tags, canary_tags: hasCanary ? ['canary'] : undefined };
  const [domain] = checkPath === '' ? [] : domains;
  const header = domain && {
    Host: [domain],
    'X-Forwarded-Host': [domain],
    'X-Forwarded-Proto': ['https'],
    'X-Forwarded-Port': ['443'],
    'X-Forwarded-Server': [INGRESS],
  };
  return [
    hasCanary && checkPath !== ''
      ? `# A changed check is tried on a canary, and not on all instances at once.\n${block('meta', attributes({ steppe_deploy_check: `${domain ?? ''}${checkPath}` }))}`
      : '',
    `# Time for clients to notice the deregistration, and for open requests to end.\nshutdown_delay = "5s"`,
    updateText(settings, hasCanary ? { canary: 1, auto_promote: true } : {}),
    ...RESTARTS,
    block('network', block('port "http"', port === 0 ? '' : attributes({ static: port }))),
    block(
      'service',
      attributes({ name, provider: 'nomad', port: 'http', ...tagging }),
      block(
        'check',
        attributes({ ...check, task: 'app', interval: '2s', timeout: '2s' }),
        header ? block('header', attributes(header, { isBlock: true })) : '',
      ),
    ),
  ];
}

const updateText = (
  { healthyDeadlineMs }: ServiceSettings,
  canary: Readonly<Record<string, number | boolean>>,
): string =>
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
