import type { ApiClient, Job, JobListStub } from '@steppe/api';
import { DEFAULT_VAULT_IDENTITY } from '@steppe/domain/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, connectionOf, defineCommand, UsageError } from '../../shared/command.js';
import { isYes } from '../../shared/confirm.js';
import { formatted, OUTPUT_FLAGS } from '../../shared/output-formats.js';
import { Prompter } from '../../shared/prompter.js';
import { resolveKeySource } from './key-source.js';
import { VaultConnection } from './vault-connection.js';
import { AUDIENCE } from './vault-objects.js';
import { VaultSetup } from './vault-setup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  'jwks-url': {
    kind: 'string',
    usage: 'URL from which Vault gets the cluster’s public keys; default /.well-known/jwks.json of the agent',
  },
  'jwks-ca-file': {
    kind: 'string',
    value: 'file',
    usage: 'PEM file of the CA with which Vault verifies that URL; default the agent’s CA, if the URL has its port',
  },
  overwrite: { kind: 'bool', usage: 'replace an auth method, policy or role that has other settings' },
  destroy: { kind: 'bool', usage: 'remove the auth method, its roles and the policy' },
  y: { kind: 'bool', usage: 'answer every question with yes' },
  check: { kind: 'bool', usage: 'only list the jobs that use Vault without an identity for it' },
  ...OUTPUT_FLAGS,
  verbose: { kind: 'bool', usage: 'with -check, also name the tasks' },
} as const satisfies FlagTable;

const tasksWithoutIdentity = ({ TaskGroups }: Job): readonly string[] =>
  (TaskGroups ?? []).flatMap((group) =>
    (group.Tasks ?? [])
      .filter(({ Vault, Identities }) => Vault && !Identities?.some(({ Name }) => Name === DEFAULT_VAULT_IDENTITY))
      .map(({ Name }) => `${group.Name}.${Name}`),
  );

type Flags = FlagValues<typeof FLAGS>;

interface JobWithoutIdentity {
  readonly job: JobListStub;
  /** As `GROUP.TASK`. */
  readonly tasks: readonly string[];
}

export const setupVault = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Creates the JWT auth method, role and policy with which tasks log in to Vault, and prints the configuration for the agents. Reaches Vault with VAULT_ADDR, VAULT_TOKEN, VAULT_CACERT and the other variables of its command line.',
  run: async ({ flags, io }) => {
    rejectIdleFlags(flags);
    await (flags.check === true ? check(flags, io) : change(flags, io));
    return 0;
  },
});

/** @throws UsageError for a flag that would have no effect */
function rejectIdleFlags(flags: Flags): void {
  const given = (...names: readonly (keyof Flags)[]) =>
    names.find((name) => flags[name] !== undefined && flags[name] !== false);
  const [mode, ofCheck, ofSetup] = [
    given('check', 'destroy'),
    given('json', 't', 'verbose'),
    given('jwks-url', 'jwks-ca-file', 'overwrite'),
  ];
  if (mode !== 'check' && ofCheck !== undefined) throw new UsageError(`-${ofCheck} needs -check`);
  const other = mode === 'check' ? (given('destroy') ?? ofSetup) : given('overwrite');
  if (mode !== undefined && other !== undefined) throw new UsageError(`-${other} cannot be used with -${mode}`);
}

async function check(flags: Flags, io: CliIo): Promise<void> {
  const found = await findJobsWithoutIdentity(createCommandClient({ flags, io }));
  // Nomad's other lists are about tokens that its servers once created.
  const report = { JobsWithoutVaultIdentity: found.map(({ job }) => job), OutdatedNodes: [], VaultTokens: [] };
  io.writeOut(formatted(flags, report) ?? identityReport(found, flags.verbose === true));
}

async function change(flags: Flags, io: CliIo): Promise<void> {
  if (flags.y !== true && io.isInputTerminal !== true)
    throw new UsageError('Without a terminal, this command needs -y');
  const given = { url: flags['jwks-url'], caFile: flags['jwks-ca-file'] };
  const keys = flags.destroy === true ? undefined : await resolveKeySource(given, connectionOf({ flags, io }));
  const vault = await VaultConnection.open(io);
  const say = (text: string): void => io.writeOut(`${text}\n`);
  const prompter = new Prompter(io);
  const confirm = async (question: string): Promise<void> => {
    if (flags.y === true) return;
    io.writeOut(`${question} [y/N] `);
    if (!isYes(await prompter.next())) throw new Error('Cancelled. Run the command again to continue from here.');
  };
  const setup = new VaultSetup({ vault, say, confirm });
  say(`Using Vault at ${vault.address}.`);
  try {
    await (keys === undefined ? setup.destroy() : setup.create(keys, flags.overwrite === true));
  } finally {
    prompter.close();
  }
  if (keys !== undefined) say(agentConfiguration(vault.address, io.environment));
}

function agentConfiguration(address: string, environment: CliIo['environment']): string {
  // The administrator's client certificate is not for the agents.
  const settings = Object.entries({
    // A Vault Agent usually serves only this machine.
    address: environment['VAULT_ADDR']?.replace(/\/\/[^/]*@/, '//') || address,
    namespace: environment['VAULT_NAMESPACE'],
    ca_file: environment['VAULT_CACERT'],
    ca_path: environment['VAULT_CAPATH'],
    tls_server_name: environment['VAULT_TLS_SERVER_NAME'],
  }).flatMap(([key, value]) => (value ? [`  ${key} = ${goQuote(value)}`] : []));
  if (environment['VAULT_CACERT_BYTES'] && !environment['VAULT_CACERT']) {
    settings.push('  # Save VAULT_CACERT_BYTES in a file, and name that in ca_file.');
  }
  return `
Tasks with a vault block may now read secret/data/NAMESPACE/JOB and everything below it.
Add this to the configuration of the servers and the clients, and restart them:

vault {
  enabled = true

  # Read by clients.
${settings.join('\n')}

  # Read by servers.
  default_identity {
    aud = ["${AUDIENCE}"]
    ttl = "1h"
  }
}`;
}

/** The jobs of all namespaces with tasks that use Vault and cannot log in. Children are copies of their parents. */
async function findJobsWithoutIdentity(client: ApiClient): Promise<readonly JobWithoutIdentity[]> {
  const found: JobWithoutIdentity[] = [];
  for (const job of await client.get('/v1/jobs', { namespace: '*' })) {
    if (job.ParentID !== '' || job.Stop) continue;
    const tasks = tasksWithoutIdentity(await client.get('/v1/job/{id}', { id: job.ID, namespace: job.Namespace }));
    if (tasks.length > 0) found.push({ job, tasks });
  }
  return found;
}

function identityReport(found: readonly JobWithoutIdentity[], isVerbose: boolean): string {
  if (found.length === 0) return 'Every task that uses Vault has an identity for it.\n';
  const lines = found.map(
    ({ job, tasks }) => `  ${job.ID} in the namespace ${job.Namespace}${isVerbose ? `: ${tasks.join(', ')}` : ''}`,
  );
  return `These jobs have tasks that use Vault without an identity for it:

${lines.join('\n')}

Set vault.default_identity on the servers, or give the tasks an identity named ${DEFAULT_VAULT_IDENTITY}. Then run the jobs again.
`;
}
