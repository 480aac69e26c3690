import type { ApiClient, Job } from '@steppe/api';
import { isRefusal, unlessMissing } from '@steppe/api/internal';
import {
  CERTIFICATES,
  createVolume,
  INGRESS,
  INGRESS_JOB,
  ingressText,
  policyText,
  registerJob,
  requireRoom,
  servedBy,
  type IngressSettings,
} from '@steppe/apps/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { onlyCertificates } from '../setup/connection.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { findCertificates, grantedNamespaces, readGrants, requireOwnSettings } from './stored-ingress.js';

const DEFAULT_IMAGE = 'docker.io/library/traefik:v3.7';

const COMMON_FLAGS = { ...CLIENT_FLAGS, ...MONITOR_FLAGS } as const;
const FLAGS = {
  ...COMMON_FLAGS,
  email: { kind: 'string', usage: 'address at which the certificate authority can reach you' },
  image: { kind: 'string', usage: `image of Traefik; initially ${DEFAULT_IMAGE} if the node runs containers` },
  program: {
    kind: 'string',
    usage: 'name or path of Traefik on the node; initially traefik if the node runs no containers',
  },
  node: {
    kind: 'string',
    value: 'node id or prefix',
    usage: 'node that the domains lead to; initially the oldest one that is ready',
  },
  'acme-server': {
    kind: 'string',
    value: 'url',
    usage: 'directory of an ACME server; initially that of Let’s Encrypt',
  },
  'acme-ca': { kind: 'string', value: 'file', usage: 'PEM file of the CA of that server' },
} as const satisfies FlagTable;

interface Context {
  readonly flags: FlagValues<typeof COMMON_FLAGS>;
  readonly io: CliIo;
}

export const ingressEnable = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Runs Traefik on the ports 80 and 443 of one node, and lets it serve the domains of the apps in a namespace, with certificates from an ACME server whose terms you thereby accept. Run it for each namespace. Settings carry over to later runs.',
  run: async ({ flags, io }) => {
    if (flags.image !== undefined && flags.program !== undefined)
      throw new UsageError('-image cannot be used with -program');
    const empty = (['image', 'program', 'node'] as const).find((flag) => flags[flag] === '');
    if (empty !== undefined) throw new UsageError(`-${empty} must not be empty`);
    if (!/^(?:https:\/\/\S+)?$/.test(flags['acme-server'] ?? ''))
      throw new UsageError('-acme-server must be an https:// URL');
    if (!/^(?:[^\s@]+@[^\s@]+)?$/.test(flags.email ?? '')) throw new UsageError('-email must be an email address');
    const ca = flags['acme-ca'] === undefined ? undefined : await readCa(flags['acme-ca'], io);
    const { client, namespace, job, others } = await readIngress({ flags, io });
    if ((await unlessMissing(client.get('/v1/namespace/{name}', { name: namespace }))) === undefined)
      throw new Error(`There is no namespace "${namespace}".`);
    const volume = await findCertificates(client, job);
    const node = await client.get('/v1/node/{id}', { id: await chooseNode(client, flags.node, volume?.NodeID) });
    // All namespaces share the names of a node's volumes, so any of them may have taken the usual one.
    const holder = node.HostVolumes?.[CERTIFICATES];
    const name = volume?.Name ?? (holder === undefined ? CERTIFICATES : `${CERTIFICATES}-${randomUUID().slice(0, 8)}`);
    const earlier = requireOwnSettings(job, name);
    const engine = ['docker', 'podman'].find((each) => node.Drivers?.[each]?.Healthy === true);
    const isImage =
      flags.image !== undefined ||
      (flags.program === undefined && (earlier === undefined ? engine !== undefined : earlier.driver !== 'exec'));
    const driver = isImage ? engine : 'exec';
    if (driver === undefined)
      throw new Error(`The node ${oneLine(node.Name)} runs no containers. Install Traefik there, and pass -program.`);
    const settings = {
      namespaces: [...others, namespace].toSorted(),
      driver,
      source: flags.image ?? flags.program ?? earlier?.source ?? (isImage ? DEFAULT_IMAGE : 'traefik'),
      email: flags.email ?? earlier?.email ?? '',
      server: flags['acme-server'] ?? earlier?.server ?? '',
      ca: ca ?? earlier?.ca ?? '',
    };
    await withErrorPrefix(`Error creating the namespace ${INGRESS}: `, async () => {
      if ((await unlessMissing(client.get('/v1/namespace/{name}', { name: INGRESS }))) === undefined)
        await client.put(
          '/v1/namespace/{name}',
          { name: INGRESS },
          { Name: INGRESS, Description: 'The proxy of `steppe ingress`' },
        );
    });
    if (volume === undefined) await createVolume(client, { name, requirements: [], nodeId: node.ID });
    const code = await runIngress(client, settings, { job, volume: name }, { flags, io });
    const address = node.Attributes?.['unique.network.ip-address'] ?? '';
    const serves = flags.detach === true ? 'will serve' : 'serves';
    if (code === 0)
      io.writeOut(
        `\n${oneLine(`The ingress ${serves} the namespaces ${settings.namespaces.join(', ')}. Point their domains at the node ${node.Name} (${address}), and open its ports 80 and 443.`)}\n`,
      );
    return code;
  },
});

export const ingressDisable = defineCommand({
  flags: COMMON_FLAGS,
  takes: '',
  help: 'Stops serving the domains of a namespace. After the last one, it stops Traefik. The certificates stay on their volume.',
  run: async ({ flags, io }) => {
    const { client, namespace, job, others, isEnabled } = await readIngress({ flags, io });
    if (!isEnabled) throw new Error(`No ingress serves the namespace "${namespace}".`);
    if (others.length > 0) {
      const volume = (await findCertificates(client, job))?.Name ?? CERTIFICATES;
      const settings = requireOwnSettings(job, volume);
      if (settings !== undefined)
        return runIngress(client, { ...settings, namespaces: others }, { job, volume }, { flags, io });
    }
    await unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: INGRESS }));
    if (job === undefined) return 0;
    return reportEvaluation(client, await client.delete('/v1/job/{id}', INGRESS_JOB), { flags, io });
  },
});

interface Ingress {
  /** For the namespace of the ingress. */
  readonly client: ApiClient;
  /** The one that the command is about. */
  readonly namespace: string;
  readonly job: Job | undefined;
  /** Whether the job or the policy names the namespace. */
  readonly isEnabled: boolean;
  /** The other namespaces that it serves. */
  readonly others: string[];
}

async function readIngress({ flags, io }: Context): Promise<Ingress> {
  const namespace = connectionOf({ flags, io }).namespace || 'default';
  if (namespace === '*') throw new UsageError('Name one namespace with -namespace');
  const client = createCommandClient({ flags: { ...flags, namespace: INGRESS }, io });
  const [job, grants] = await withErrorPrefix('Error reading the ingress, which needs a management token: ', () =>
    Promise.all([unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)), readGrants(client)]),
  );
  const others = [...new Set(grantedNamespaces(job, grants))].filter((each) => each !== namespace);
  const dropped = servedBy(job).filter((each) => each !== namespace && !others.includes(each));
  if (dropped.length > 0)
    io.writeError(
      `Warning: leaving out the namespaces ${dropped.map(goQuote).join(', ')}, which the job of the ingress lists but its policy does not allow. \`steppe ingress enable -namespace=NAME\` adds one.\n`,
    );
  return { client, namespace, job, others, isEnabled: [...servedBy(job), ...grants].includes(namespace) };
}

async function chooseNode(client: ApiClient, given: string | undefined, ofVolume: string | undefined): Promise<string> {
  const wanted = given === undefined ? ofVolume : await resolveNodeId(client, given);
  if (ofVolume !== undefined && wanted !== ofVolume) {
    throw new Error(
      `The certificates are on the node ${ofVolume.slice(0, 8)}. To move the ingress, run \`steppe ingress disable\` for each namespace that it serves, delete its volume in the namespace ${INGRESS}, and enable it again for each.`,
    );
  }
  if (wanted !== undefined) return wanted;
  const ready = (await client.get('/v1/nodes', {})).filter(
    (node) => node.Status === 'ready' && node.SchedulingEligibility === 'eligible',
  );
  const [first] = ready.toSorted((a, b) => a.CreateIndex - b.CreateIndex);
  if (first === undefined)
    throw new Error('The region has no node that is ready and eligible; see `steppe node status`.');
  return first.ID;
}

async function runIngress(
  client: ApiClient,
  settings: IngressSettings,
  { job, volume }: { readonly job: Job | undefined; readonly volume: string },
  context: Context,
): Promise<number> {
  const text = ingressText(settings, { volume, autoRevert: await isSafeToRevert(client, settings) });
  await requireRoom(client, text);
  const policy = {
    Name: INGRESS,
    Rules: policyText(settings.namespaces),
    JobACL: { Namespace: INGRESS, JobID: INGRESS },
  };
  await withErrorPrefix('Error applying the policy: ', () =>
    unlessWithoutAcl(client.put('/v1/acl/policy/{name}', { name: INGRESS }, policy)),
  );
  const code = await reportEvaluation(client, await registerJob(client, text, job?.JobModifyIndex ?? 0), {
    ...context,
    isDeploying: true,
  });
  // Otherwise the output could end with the success of a rollback.
  if (code !== 0) context.io.writeError('\nThe change of the ingress has not succeeded.\n');
  return code;
}

/** A rollback must not bring back a namespace that was disabled. */
async function isSafeToRevert(client: ApiClient, { namespaces }: IngressSettings): Promise<boolean> {
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', INGRESS_JOB)))?.Versions ?? [];
  // The newest version may still become stable.
  const targets = [versions[0], versions.find(({ Stable, Stop }) => Stable && !Stop)];
  return targets.flatMap(servedBy).every((name) => namespaces.includes(name));
}

const unlessWithoutAcl = (request: Promise<unknown>): Promise<unknown> =>
  request.catch((error: unknown) => {
    if (!isRefusal(error, 'ACL_DISABLED')) throw error;
  });

/** The job gets only the certificates, because the file may also hold a key. */
async function readCa(file: string, io: CliIo): Promise<string> {
  const certificates = onlyCertificates(await readText(file, io));
  if (certificates === '') throw new Error(`${file} has no certificate in PEM format.`);
  return certificates;
}
