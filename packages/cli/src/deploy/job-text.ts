import { formatDurationMs } from '@steppe/values/internal';
import { posix } from 'node:path';
import { MIN_HEALTHY_MS, type Settings } from './settings.js';

type Strings = Readonly<Record<string, string>>;

/** Everything that varies between the jobs of `steppe deploy`. */
export interface ServiceJob extends Settings {
  readonly name: string;
  /** The `region` and `namespace`, if the user has chosen them. */
  readonly scope: Strings;
  readonly meta: Strings;
  readonly isolation: string;
  /** Such as `linux/amd64`; `undefined` for any. */
  readonly platform: string | undefined;
  /** The entry point and the project's directory, relative to the root of the release. */
  readonly module: string;
  readonly workDir: string;
  readonly args: readonly string[];
  readonly env: Strings;
  /** For each further environment variable, the key of its item in the job's variable. */
  readonly storedKeys: Strings;
  readonly sources: readonly string[];
}

/** The variable that the task can read without a policy. */
export const variablePath = (name: string): string => `nomad/jobs/${name}/web/app`;

/** The job in HCL. */
export function jobText(job: ServiceJob): string {
  const [kernel, arch] = job.platform?.split('/') ?? [];
  const check = job.checkPath === '' ? { type: 'tcp' } : { type: 'http', path: job.checkPath };
  // Proxies that route by tags may not know the results of checks.
  const tags = { tags: job.tags, ...(job.hasCanary && { canary_tags: ['canary'] }) };
  const group = block(
    'group "web"',
    attributes({ count: job.count }),
    `# Time for clients to notice the deregistration, and for open requests to end.\nshutdown_delay = "5s"`,
    block(
      'update',
      attributes({
        ...(job.hasCanary && { canary: 1, auto_promote: true }),
        max_parallel: 1,
        auto_revert: true,
        min_healthy_time: formatDurationMs(MIN_HEALTHY_MS),
        healthy_deadline: formatDurationMs(job.healthyDeadlineMs),
      }),
      '# The first unhealthy instance fails the deployment.\nprogress_deadline = "0s"',
    ),
    block('restart', attributes({ attempts: 2, interval: '1m', delay: '1s' })),
    block('reschedule', attributes({ delay: '5s', max_delay: '1m' })),
    block('network', block('port "http"', job.port === 0 ? '' : attributes({ static: job.port }))),
    block(
      'service',
      attributes({ name: job.name, provider: 'nomad', port: 'http', ...(job.tags.length > 0 && tags) }),
      block('check', attributes({ ...check, task: 'app', interval: '2s', timeout: '2s' })),
    ),
    taskText(job),
  );
  return `${block(
    `job "${job.name}"`,
    attributes(job.scope),
    Object.keys(job.meta).length === 0 ? '' : block('meta', attributes(job.meta)),
    constraint('driver.node.isolation', 'set_contains', job.isolation),
    constraint('driver.node.run', 'set_contains', job.run),
    constraint('kernel.name', '=', kernel),
    constraint('cpu.arch', '=', arch),
    group,
  )}\n`;
}

function taskText({
  name,
  isolation,
  heartbeat,
  run,
  module,
  workDir,
  args,
  env,
  storedKeys,
  sources,
  cpu,
  memory,
}: ServiceJob): string {
  const stored = Object.entries(storedKeys).map(([variable, key]) => [variable, `\${secret.env.${key}}`] as const);
  const variables = { NODE_ENV: 'production', ...env, ...Object.fromEntries(stored), PORT: '${NOMAD_PORT_http}' };
  const config = {
    isolation,
    heartbeat,
    module: posix.join('local/app', module),
    work_dir: posix.join('${NOMAD_TASK_DIR}/app', workDir),
    ...(run !== undefined && { run }),
    ...(args.length > 0 && { args }),
  };
  return block(
    'task "app"',
    attributes({ driver: 'node', kill_signal: 'SIGTERM', kill_timeout: '30s' }),
    block('config', attributes(config)),
    ...sources.map((source) => block('artifact', attributes({ source, destination: 'local/app' }))),
    stored.length === 0
      ? ''
      : block(
          'secret "env"',
          attributes({ provider: 'nomad', path: variablePath(name) }),
          block('config', attributes({ error_on_missing_key: true })),
        ),
    block('env =', attributes(variables)),
    block('resources', attributes({ cpu, memory })),
  );
}

const constraint = (name: string, operator: string, value: string | undefined): string =>
  value === undefined ? '' : block('constraint', attributes({ attribute: `\${attr.${name}}`, operator, value }));

function block(head: string, ...sections: readonly string[]): string {
  const body = sections.filter((section) => section !== '').join('\n\n');
  return body === '' ? `${head} {}` : `${head} {\n  ${body.replaceAll(/\n(?!\n)/g, '\n  ')}\n}`;
}

function attributes(values: Readonly<Record<string, string | number | boolean | readonly string[]>>): string {
  const rows = Object.entries(values).map(([key, value]) => ({
    key: /^[a-z_]\w*$/i.test(key) ? key : `"${key}"`,
    value,
  }));
  const width = Math.max(...rows.map(({ key }) => key.length));
  return rows.map(({ key, value }) => `${key.padEnd(width)} = ${literal(value)}`).join('\n');
}

/** Escapes template sequences, except the references that job files leave to nodes. */
const literal = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/%\{|\$\{(?!NOMAD_|attr\.|secret\.)/g, (mark) => `${mark.charAt(0)}${mark}`);
