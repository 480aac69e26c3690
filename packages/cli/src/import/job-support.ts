import { jobProblems, type Job, type Task, type TaskGroup } from '@steppe/domain';
import {
  canonicalReadJob,
  decodeNomadJob,
  deliveryProblems,
  DRIVER_SETTINGS,
  jobSizeProblem,
  lacksVaultIdentity,
  supportFindings,
  unknownFieldWarnings,
  type NomadJob,
} from '@steppe/domain/internal';
import { isTaskFunction, Template } from '@steppe/template';
import { errorMessage, goQuote } from '@steppe/values';
import { TASK_DEFAULTS } from '../defaults/task-defaults.js';

/** How a job of Nomad would fare on Steppe. */
export interface JobSupport {
  /** Why it would not run; empty if it would. */
  readonly failures: readonly string[];
  /** Settings that it would run without. */
  readonly ignored: readonly string[];
  /** Settings that the import converts, and that its job file needs to change, too. */
  readonly changed: readonly string[];
  /** Prerequisites that the cluster must provide. */
  readonly needs: readonly string[];
}

type TaskSupport = Omit<JobSupport, 'changed'>;

/** Keys of `config` that a driver knows, and refuses or ignores. */
const REFUSED_SETTINGS: readonly string[] = ['docker.isolation'];
const IGNORED_SETTINGS: readonly string[] = [
  'docker.cpuset_cpus',
  'raw_exec.cgroup_v1_override',
  'raw_exec.cgroup_v2_override',
];
const DISABLED_FUNCTIONS: ReadonlySet<string> = new Set(['plugin', 'writeToFile']);
const CONSUL_FUNCTIONS =
  /^(?:key(?:Exists|OrDefault)?|(?:safeL|l)s|(?:safeT|t)ree|nodes?|datacenters|connect|caRoots|caLeaf)$/;
/** These read Consul only on nodes that have it. */
const SERVICE_FUNCTIONS: ReadonlySet<string> = new Set(['service', 'services']);

/** Decides without a cluster, for one that has Steppe's built-in drivers. @param json - a job as Nomad returns it */
export function jobSupport(json: unknown): JobSupport {
  let decoded: NomadJob;
  try {
    decoded = decodeNomadJob(json);
  } catch (error) {
    return { failures: [errorMessage(error)], ignored: [], changed: [], needs: [] };
  }
  const { job: given, conversions } = decoded;
  const job = canonicalReadJob(given, { priority: given.priority, region: given.region });
  const found = supportFindings(given, job);
  const tasks = job.taskGroups.flatMap((group) => group.tasks).map(taskSupport);
  const all = (field: keyof TaskSupport, own: readonly string[]): readonly string[] => [
    ...new Set([...own, ...tasks.flatMap((task) => task[field])]),
  ];
  const problems = jobProblems(job, { maxPriority: Math.max(100, job.priority), hasVault: true });
  const tooLarge = jobSizeProblem(json);
  const toUpdate = tooLarge === undefined ? [] : [`a smaller job file for its next update, because ${tooLarge}`];
  return {
    failures: all('failures', [...problems, ...deliveryProblems(job), ...found.failures]),
    ignored: all('ignored', [...found.ignored, ...unknownFieldWarnings(json)]),
    changed: conversions,
    needs: all('needs', [...jobNeeds(job, JSON.stringify(json)), ...toUpdate]),
  };
}

const jobNeeds = ({ taskGroups, priority }: Job, text: string): readonly string[] => [
  ...taskGroups
    .flatMap(({ volumes }) => Object.values(volumes))
    .map(({ type, source }) => `${type === 'csi' ? 'CSI' : 'host'} volume ${goQuote(source)}`),
  ...taskGroups
    .flatMap(({ networks }) => networks)
    .flatMap(({ reservedPorts, dynamicPorts }) => [...reservedPorts, ...dynamicPorts])
    .flatMap(({ hostNetwork }) =>
      ['', 'default'].includes(hostNetwork) ? [] : `host network ${goQuote(hostNetwork)}`,
    ),
  ...(taskGroups.some(hasConsulService) ? ['Consul, if a proxy or another program finds its services there'] : []),
  ...(text.includes('.service.consul') ? ['DNS for .service.consul, from Consul or the agents’ dns block'] : []),
  ...TASK_DEFAULTS.filter(({ concerns }) => taskGroups.some(({ tasks }) => tasks.some(concerns))).map(
    ({ line }) => `${line} on its nodes`,
  ),
  ...(priority > 100 ? [`a job_max_priority of at least ${priority}`] : []),
];

const hasConsulService = ({ services, tasks }: TaskGroup): boolean =>
  [services, ...tasks.map((task) => task.services)].flat().some(({ provider }) => provider === 'consul');

function taskSupport(task: Task): TaskSupport {
  const { driver, config, identities, vault, templates } = task;
  const name = `task ${goQuote(task.name)}`;
  const settings = (listed: readonly string[]): readonly string[] =>
    Object.keys(config).filter((key) => listed.includes(`${driver}.${key}`));
  const functions = [...new Set(templates.flatMap(functionsOf))];
  const missing = functions.filter((each) => !isTaskFunction(each) || DISABLED_FUNCTIONS.has(each));
  return {
    failures: [
      ...(Object.hasOwn(DRIVER_SETTINGS, driver)
        ? []
        : [`${name} uses the driver ${goQuote(driver)}, which is not built in`]),
      ...settings(REFUSED_SETTINGS).map((key) => `${name} has ${key} in its config, which is refused`),
      ...missing.map((each) => `a template of ${name} calls the function ${goQuote(each)}, which is not available`),
    ],
    ignored: [
      ...settings(IGNORED_SETTINGS).map((key) => `${name} has ${key} in its config, which is ignored`),
      ...(identities.some((each) => each.name.startsWith('consul_'))
        ? [`${name} has an identity for Consul, but gets no CONSUL_TOKEN`]
        : []),
    ],
    needs: [
      ...(config['privileged'] === true ? [`allow_privileged in the nodes’ plugin ${goQuote(driver)}`] : []),
      ...(vault === undefined ? [] : ['Vault, set up for Steppe’s workload identities']),
      ...(lacksVaultIdentity(task) ? ['vault.default_identity on the servers, before the import'] : []),
      ...(functions.some((each) => CONSUL_FUNCTIONS.test(each)) ? ['Consul, for templates'] : []),
      ...(functions.some((each) => CONSUL_FUNCTIONS.test(each) || SERVICE_FUNCTIONS.has(each))
        ? ['client.template.use_client_consul_token, if Consul has ACLs: without it, templates send no token']
        : []),
    ],
  };
}

/** The functions that an embedded template calls, besides Go's own. */
function functionsOf({ data, leftDelimiter, rightDelimiter }: Task['templates'][number]): readonly string[] {
  const names = new Set<string>();
  const hasFunction = (name: string): boolean => names.add(name).has(name);
  try {
    void new Template(data, { delimiters: { left: leftDelimiter, right: rightDelimiter }, hasFunction });
  } catch {
    // A syntax error fails the task on Nomad, too.
  }
  return [...names];
}
