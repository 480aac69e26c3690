import type { Job, JobInput, TaskGroupInput, UpdateStrategyInput } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import {
  APP_META,
  BUILD_RULES,
  HELPER_VERSION,
  servesFiles,
  splitStored,
  variablePath,
} from '@steppe/domain/apps/internal';
import { PRIVATE_PORTS_META, withImplicitConstraints } from '@steppe/domain/internal';
import { routeTags } from '#ingress';
import { INGRESS } from '#ingress-job';
import { splitTimeouts } from '../earlier/later-settings.js';
import { processNamed, type AppSpec, type ServiceSettings, type Strings } from '../record/app-spec.js';
import { CHECK_TIMEOUT_MS, MIN_HEALTHY_MS } from '../record/settings.js';
import { APP_TASK, composed, constraintsOf, nanoseconds, scopeFields, taskFields, valueFields } from './app-runtime.js';

const CHECK_INTERVAL_MS = 2_000;
/** The time for clients to notice that an instance is deregistered, and for open requests to end. */
const SHUTDOWN_DELAY_MS = 5_000;
const RESTARTS: TaskGroupInput = {
  RestartPolicy: { Attempts: 2, Interval: nanoseconds(60_000), Delay: nanoseconds(1_000) },
  ReschedulePolicy: { Delay: nanoseconds(5_000), MaxDelay: nanoseconds(60_000) },
};

/**
 * Builds the service job, which runs the processes of an app.
 * @param marks - further entries for the job's `meta`
 */
export function serviceJob(spec: AppSpec, marks: Strings): JobInput {
  const { runtime, settings, domains, processes } = spec;
  const waits = settings.workersWait && processNamed(spec, 'web') !== undefined;
  const worker = {
    Meta: waits ? { [APP_META.updateAfter]: 'web' } : null,
    Update: updateOf(settings, false),
    ...RESTARTS,
  };
  return composed({
    ID: runtime.name,
    Name: runtime.name,
    ...scopeFields(runtime),
    Meta: { ...marks, ...metaOf(spec) },
    UI: domains.length === 0 ? null : { Links: domains.map((domain) => ({ Label: domain, URL: `https://${domain}` })) },
    Constraints: constraintsOf(runtime),
    TaskGroups: processes.map((process) => ({
      Name: process.name,
      Count: process.count,
      ...(process.name === 'web' ? webFields(spec) : worker),
      ...taskFields(runtime, process, variablePath(runtime.name, process.name)),
    })),
  });
}

/**
 * Copies a service job with other values. Everything else stays as the servers have checked it. The job is not rebuilt
 * from its specification, because a less privileged token may have written that, and because an edit of the job must
 * not be undone silently.
 */
export function withValues(job: Job, keys: Strings): JobInput {
  const decoded = JOB_WIRE.decode(job, 'Job');
  const bare = { ...decoded, taskGroups: decoded.taskGroups.map((group) => ({ ...group, constraints: [] })) };
  const derived = withImplicitConstraints(bare).taskGroups.map(({ constraints }) => constraints);
  const TaskGroups = (job.TaskGroups ?? []).map((group, at) => ({
    ...group,
    // Implicit constraints are removed, because the servers derive them again, as they do for a deployment.
    Constraints: (group.Constraints ?? []).filter(
      ({ LTarget, Operand, RTarget }) =>
        !derived[at]?.some(({ left, operand, right }) => left === LTarget && operand === Operand && right === RTarget),
    ),
    Tasks: (group.Tasks ?? []).map((task) =>
      task.Name === APP_TASK
        ? { ...task, ...valueFields(splitStored(task.Env).defaults, keys, variablePath(job.ID, group.Name)) }
        : task,
    ),
  }));
  return { ...job, TaskGroups };
}

/** Builds the job's `meta`. It is all that remains of the specification if the job is edited or exported. */
function metaOf({ runtime, processes, entry, nodeSetting, target, framework, ...spec }: AppSpec): Strings {
  const { cron, cronTimeouts } = splitTimeouts(spec.cron);
  const { workDir, cpu, memory } = runtime;
  return {
    ...(entry !== undefined && { [APP_META.entry]: entry }),
    ...(nodeSetting === '' && { [APP_META.node]: nodeSetting }),
    [APP_META.rules]: `${BUILD_RULES.present}`,
    ...(target !== undefined && { [APP_META.target]: target }),
    ...(processes.some((each) => servesFiles(each, each.env)) && { [APP_META.helper]: `${HELPER_VERSION}` }),
    ...(framework !== undefined && { [APP_META.framework]: framework }),
    ...(Object.keys(cron).length > 0 && { [APP_META.cron]: JSON.stringify(cron) }),
    ...(cronTimeouts !== undefined && { [APP_META.cronTimeouts]: JSON.stringify(cronTimeouts) }),
    ...(spec.backup !== undefined && { [APP_META.backupCommand]: JSON.stringify(spec.backup) }),
    ...(processes[0]?.workDir !== workDir && { [APP_META.directory]: workDir }),
    ...((processes[0]?.cpu !== cpu || processes[0].memory !== memory) && { [APP_META.resources]: `${cpu} ${memory}` }),
  };
}

function webFields({ runtime: { name, scope }, settings, domains }: AppSpec): TaskGroupInput {
  const { checkPath, checkTimeoutMs, hasCanary, port, privatePort, restartUnhealthy, sticky } = settings;
  const tags = [...settings.tags, ...routeTags({ namespace: scope['namespace'] ?? 'default', name, domains, sticky })];
  const [domain] = checkPath === '' ? [] : domains;
  const check = {
    ...(checkPath === '' ? { Type: 'tcp' } : { Type: 'http', Path: checkPath }),
    TaskName: APP_TASK,
    Interval: nanoseconds(CHECK_INTERVAL_MS),
    Timeout: nanoseconds(checkTimeoutMs ?? CHECK_TIMEOUT_MS),
    Header: domain === undefined ? null : proxyHeaders(domain),
  };
  // A canary gets other tags, because proxies that route by tags may not know the results of health checks.
  const tagging = tags.length === 0 ? {} : { Tags: tags, CanaryTags: hasCanary ? ['canary'] : null };
  const limit = checkTimeoutMs === undefined ? '' : ` ${checkTimeoutMs}ms`;
  const meta = {
    ...(hasCanary && checkPath !== '' && { [APP_META.check]: `${domain ?? ''}${checkPath}${limit}` }),
    ...(restartUnhealthy === true && { [APP_META.restartUnhealthy]: 'true' }),
    ...(privatePort !== undefined && { [PRIVATE_PORTS_META]: privatePort ? 'http' : '' }),
  };
  return {
    Meta: Object.keys(meta).length === 0 ? null : meta,
    ShutdownDelay: nanoseconds(SHUTDOWN_DELAY_MS),
    Update: updateOf(settings, hasCanary),
    ...RESTARTS,
    Networks: [
      port === 0 ? { DynamicPorts: [{ Label: 'http' }] } : { ReservedPorts: [{ Label: 'http', Value: port }] },
    ],
    Services: [{ Name: name, Provider: 'nomad', PortLabel: 'http', ...tagging, Checks: [check] }],
  };
}

const proxyHeaders = (domain: string): Readonly<Record<string, readonly string[]>> => ({
  Host: [domain],
  'X-Forwarded-Host': [domain],
  'X-Forwarded-Proto': ['https'],
  'X-Forwarded-Port': ['443'],
  'X-Forwarded-Server': [INGRESS],
});

const updateOf = ({ healthyDeadlineMs }: ServiceSettings, hasCanary: boolean): UpdateStrategyInput => ({
  ...(hasCanary && { Canary: 1, AutoPromote: true }),
  MaxParallel: 1,
  AutoRevert: true,
  MinHealthyTime: nanoseconds(MIN_HEALTHY_MS),
  HealthyDeadline: nanoseconds(healthyDeadlineMs),
  ProgressDeadline: 0,
});
