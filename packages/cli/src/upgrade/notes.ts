import type { Job, Task, TaskGroup } from '@steppe/api';
import { hasFaultyHelper, hasPrivatePort, type IngressSettings } from '@steppe/apps/internal';
import type { AgentConfig } from '@steppe/config';
import { JOB_WIRE } from '@steppe/domain';
import { APP_META, BUILD_RULES, isAppService, marksOf } from '@steppe/domain/apps/internal';
import { domainsInTags, ingressTagProblems, isIngress, termsOf } from '@steppe/domain/internal';
import { join } from 'node:path';

/** An upgrade note of the changelog, with a test for whom it concerns. */
interface Note<Subject, Context extends readonly unknown[] = []> {
  /** The version that has brought the change. */
  readonly version: '0.3.0' | '0.4.0' | '0.5.0' | '0.6.0';
  readonly applies: (subject: Subject, ...context: Context) => boolean;
  readonly text: string;
  /** A further sentence about the subject. */
  readonly detail?: (subject: Subject) => string;
  /** Whether it concerns nearly everybody, and so is shown only if the earlier version is known to run. */
  readonly isGeneral?: boolean;
  /** Whether each job that it concerns needs work, whatever version runs. All of them are then named. */
  readonly needsAction?: boolean;
}

export interface Machine {
  readonly config: AgentConfig;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const groupsOf = (job: Job): readonly TaskGroup[] => job.TaskGroups ?? [];
const anyTask =
  (test: (task: Task) => boolean) =>
  (job: Job): boolean =>
    groupsOf(job).some(({ Tasks }) => Tasks?.some(test));
const anyTemplate = (pattern: RegExp): ((job: Job) => boolean) =>
  anyTask(({ Templates }) => Templates?.some(({ EmbeddedTmpl }) => pattern.test(EmbeddedTmpl ?? '')) === true);
const hasStickyVolume = ({ Volumes }: TaskGroup): boolean =>
  Object.values(Volumes ?? {}).some((volume) => volume?.Sticky);

/** A module whose source is in the job can be seen to have no default export. */
function mayExportFunction({ Driver, Config, Templates }: Task): boolean {
  if (Driver !== 'node' || Config?.['run'] !== undefined) return false;
  const source = Templates?.find(({ DestPath }) => DestPath === Config?.['module'])?.EmbeddedTmpl;
  return !source || /\bdefault\b|\bexports\b/.test(source);
}

function hasTagProblems(job: Job, ingress: IngressSettings | undefined): boolean {
  const namespace = job.Namespace ?? '';
  if (ingress?.namespaces.includes(namespace) !== true) return false;
  const terms = termsOf(ingress.terms ?? [], namespace);
  return ingressTagProblems(JOB_WIRE.decode(job, 'Job'), terms, isAppService(marksOf(job))).length > 0;
}

const isIngressJob = ({ Namespace, ID }: Job): boolean => isIngress(Namespace ?? '', ID ?? '');
const hasDomain = ({ Services }: TaskGroup): boolean =>
  Services?.some(({ Tags }) => domainsInTags(Tags ?? []).length > 0) === true;

/** The most harmful are first. */
export const JOB_NOTES: readonly Note<Job, [ingress: IngressSettings | undefined]>[] = [
  {
    version: '0.6.0',
    applies: (job, ingress) => isIngressJob(job) && ingress?.controller?.isIssuer !== true,
    text: 'An upgrade does not replace the ingress. Until you run `steppe ingress enable` after it, any served namespace can end the ingress with a tag.',
  },
  {
    version: '0.6.0',
    applies: (job, ingress) => isIngressJob(job) && ingress?.version === undefined && ingress?.isDefaultImage !== true,
    text: 'Its Traefik may have known security holes, as 3.7.1 has. After the upgrade, `steppe ingress enable -update` checks the version, and updates it or says how.',
  },
  {
    version: '0.6.0',
    applies: hasTagProblems,
    needsAction: true,
    text: 'The ingress of this version leaves out some of its Traefik tags, and may answer 503 for its routes. On upgraded servers, `steppe job plan` and `steppe deploy` name them. Change them, or trust the namespace with `steppe ingress enable -trust`.',
  },
  {
    version: '0.6.0',
    applies: ({ Meta }) =>
      [BUILD_RULES.earlier, BUILD_RULES.recorded].map(String).includes(Meta?.[APP_META.rules] ?? ''),
    text: 'Unless package.json has "buildEnv", the build of this app keeps getting all stored values, so whoever can store one may run code on the machine that deploys. List what it needs. With -output, do so before you upgrade, because a fresh checkout gets only the public ones.',
  },
  {
    version: '0.6.0',
    applies: (job) => isAppService(marksOf(job)) && groupsOf(job).some(hasDomain) && !hasPrivatePort(job),
    text: 'Any host that reaches a node reaches the instances of this app, past the ingress. Once servers and nodes are upgraded, `steppe deploy -private-port` closes them.',
  },
  {
    version: '0.5.0',
    applies: anyTask(mayExportFunction),
    text: 'The node driver skips a default function that its module uses and that reads no context, which 0.4.0 called. If it must run, set run = "function" before you upgrade nodes of 0.4.0.',
  },
  {
    version: '0.5.0',
    applies: hasFaultyHelper,
    needsAction: true,
    text: 'Any visitor can end the app through the file server that 0.4.0 has uploaded with it. Run `steppe deploy` of this version, even if the code is unchanged. With -output, also copy the printed meta block into your job file.',
  },
  {
    version: '0.4.0',
    applies: anyTask(mayExportFunction),
    text: 'The node driver calls a default function that reads its context, even if the module might have called it itself. Check modules that export a function. Once all nodes are upgraded, run = "program" or "function" leaves no doubt.',
  },
  {
    version: '0.3.0',
    applies: anyTemplate(/\bsecret\s[^}]{0,500}\s""/),
    text: 'In a template, `secret PATH ""` writes to Vault, and replaces the secret. Remove the empty argument.',
  },
  {
    version: '0.3.0',
    applies: anyTemplate(/\bsecrets?\s[^}]{0,500}%[\dA-Fa-f]{2}/),
    text: 'Percent signs in the path of a Vault secret are decoded. Write a literal one as %25.',
  },
  {
    version: '0.3.0',
    applies: anyTask(mayExportFunction),
    text: 'A node task ends when its default function returns, and its module is the main module. Await the work that the function starts, and check code behind `require.main === module`.',
  },
  {
    version: '0.3.0',
    applies: anyTemplate(/pem_bundle/),
    text: '.Cert of pkiCert has no key with format=pem_bundle. Add .Key and .CA where a bundle is needed.',
  },
  {
    version: '0.3.0',
    applies: anyTemplate(/\b(?:toJSON|byMeta)\b|\.Weights/),
    text: 'toJSON, byMeta and .Weights give what they give in Nomad, so a rendered file may change once. Check its change_mode.',
  },
  {
    version: '0.3.0',
    applies: anyTask(
      ({ Driver, Templates }) =>
        Driver === 'exec' && Templates?.some(({ ChangeMode }) => ChangeMode === 'signal') === true,
    ),
    text: 'An exec task runs under an init, so a signal without a handler ends it. Check change_signal of its templates.',
  },
  {
    version: '0.3.0',
    applies: anyTask(({ Config }) => Config?.['pids_limit'] === -1),
    text: 'A container may have 4,096 processes even with pids_limit = -1. Name a number, or set pids_limit in the plugin.',
  },
  {
    version: '0.3.0',
    applies: (job) => groupsOf(job).some((group) => hasStickyVolume(group) && (group.Count ?? 1) > 1),
    text: 'Sticky volumes are claimed by allocation name. Give the group as many volumes as its count.',
  },
  {
    version: '0.3.0',
    applies: (job) => groupsOf(job).some((group) => hasStickyVolume(group) && (group.Update?.Canary ?? 0) > 0),
    text: 'A service with a sticky volume ignores canary, so its updates do not wait for promotion. Remove canary.',
  },
  {
    version: '0.3.0',
    applies: (job) => groupsOf(job).some(({ Disconnect }) => Boolean(Disconnect?.StopOnClientAfter)),
    text: 'An allocation that stop_on_client_after stops is lost, and batch work runs again. Upgrade the client agents too.',
  },
  {
    version: '0.3.0',
    applies: anyTask(({ Vault }) => Boolean(Vault) && Vault?.ChangeMode === 'restart' && !Vault.AllowTokenExpiration),
    text: 'A task with a batch token of Vault gets a new one when its templates need it, which restarts it. Set change_mode or allow_token_expiration in its vault block.',
  },
];

const isClient = ({ config }: Machine): boolean => config.client.enabled;
const denies = ({ config: { client } }: Machine, driver: string): boolean =>
  client.enabled && (client.options['driver.denylist'] ?? '').split(',').some((name) => name.trim() === driver);
const hasVariable =
  (pattern: RegExp) =>
  ({ environment }: Machine): boolean =>
    Object.keys(environment).some((name) => pattern.test(name));

function describeStoredLogs({ config: { logRing, dataDir, logFile, enableSyslog, otlp } }: Machine): string {
  const places = [
    logRing.enabled && `the log ring in ${logRing.path || join(dataDir, 'logs')}, which steppe monitor shows`,
    logFile !== '' && `${logFile} and its rotated files`,
    enableSyslog && 'the system log',
    Boolean(otlp?.endpoint) && 'the OTLP receiver',
    "the journal or file that keeps the agent's output",
  ];
  return `They may be in: ${places.filter(Boolean).join('; ')}.`;
}

/** The most harmful are first. */
export const MACHINE_NOTES: readonly Note<Machine>[] = [
  {
    version: '0.6.0',
    applies: ({ config }) => (config.extension ?? []).length > 0,
    text: 'If an extension has logged a request, a response or the options of a client under 0.5.0, stored logs hold their secrets, such as ACL tokens. Replace those secrets.',
    detail: describeStoredLogs,
  },
  {
    version: '0.6.0',
    applies: ({ config }) => (config.extension ?? []).some(({ strict }) => strict === true),
    text: 'In strict mode, a wrapper such as { ...inner } that has lost methods of its service stops the start. With strict = false, the agent only names them.',
  },
  {
    version: '0.6.0',
    applies: ({ config }) => config.server.enabled && config.limits.httpMaxActiveRequests !== 0,
    isGeneral: true,
    text: 'A server answers 429 to a caller that floods it, so such scripts must wait for Retry-After. After the upgrade, limits { http_max_active_requests = 0 } turns that off.',
  },
  {
    version: '0.4.0',
    applies: ({ config }) => (config.extension ?? []).some(({ strict }) => strict === undefined),
    text: 'The mistakes of an extension are warnings, and its calls have no time limits. To have errors instead, set strict = true in its block after the upgrade.',
  },
  {
    version: '0.3.0',
    applies: isClient,
    isGeneral: true,
    text: 'Tasks that 0.2.0 has started hold open files of the agent. Restart them after the upgrade. If this is also a server that ran untrusted jobs, replace its ACL tokens.',
  },
  {
    version: '0.3.0',
    applies: isClient,
    isGeneral: true,
    text: 'From its next start, a task may have 4,096 processes, gets no passwords or AWS keys from the agent, and in exec has a seccomp filter. The client settings task_pids_limit and env.allowlist, and seccomp in plugin "exec", change that.',
  },
  {
    version: '0.3.0',
    applies: ({ config }) => config.server.enabled && config.server.bootstrapExpect > 1,
    isGeneral: true,
    text: 'A write above 1.5 MB changes the storage format, which servers of 0.2.0 refuse. Upgrade all servers first, also those that are down.',
  },
  {
    version: '0.3.0',
    applies: hasVariable(
      /^(?:CONSUL_(?:HTTP_(?:SSL|TOKEN_FILE|AUTH)|CA|CLIENT|TLS)|VAULT_(?:SKIP_VERIFY|CA|CLIENT|TLS))/,
    ),
    text: 'Agents act on the TLS variables of Consul and Vault, which this shell has. Remove those that are not meant for the agent from its environment.',
  },
  {
    version: '0.3.0',
    applies: (machine) => denies(machine, 'node'),
    text: '`steppe deploy` needs the node driver, which driver.denylist switches off. Remove it there, and set allowed_isolation = ["sandbox"] in plugin "node".',
  },
  {
    version: '0.3.0',
    applies: (machine) => denies(machine, 'exec') && !denies(machine, 'java'),
    text: 'A node with a JVM offers the java driver, which has the sandbox of exec. Add java to driver.denylist.',
  },
  {
    version: '0.3.0',
    applies: ({ config }) => config.client.enabled && config.dns?.enabled === true,
    text: "Sandboxes and containers in the node's network use Steppe's DNS from their next start. dns.serve_tasks = false prevents that.",
  },
  {
    version: '0.3.0',
    applies: ({ config }) => config.auditLog.enabled,
    text: 'The audit log also records reads of secrets, and has records with "Decision": "omitted". Allow for a larger file, and let its readers accept those.',
  },
];
