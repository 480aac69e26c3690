import type { ApiClient, NodeEviction, NodeExposure } from '@steppe/api';
import { sendSteppeOnly } from '@steppe/api/internal';
import { isAppService, marksOf, variablePath } from '@steppe/domain/apps/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { goQuote, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { requireArgument } from '../shared/require-argument.js';

const REMEDIES: Readonly<Record<NodeExposure['Kind'], string>> = {
  variable: 'change its values',
  'vault-role': 'revoke its tokens, and change what it can read',
  secret: 'change it',
  identity: 'this audience accepts its tokens until they expire',
  'acl-policy': 'check what else it grants',
  consul: 'replace it, and change what it can read',
  volume: 'its data stays on the machine',
  job: 'change secrets in its specification',
};

const PARALLEL_REQUESTS = 8;

export const nodeEvict = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<node id or prefix>',
  help: "Ends a machine's access for good: its node ID and secret, its certificate, the tokens of its tasks and the join token that admitted it. Reschedules its work without stopping its tasks, and lists the secrets that it could read. Also takes a name, and a node that was purged or collected. Repeat it to see the list again.",
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<node>');
    // Conflicting output flags are checked first, because an eviction cannot be undone.
    if (flags.json === true) formatted(flags, null);
    await evictNode(createCommandClient({ flags, io }), id, { flags, io });
    return 0;
  },
});

/** Evicts a node, and prints which secrets the node was able to read. */
export async function evictNode(
  client: ApiClient,
  id: string,
  {
    flags,
    io,
    isStopped = false,
  }: { readonly flags: FlagValues<typeof OUTPUT_FLAGS>; readonly io: CliIo; readonly isStopped?: boolean },
): Promise<void> {
  const eviction = await withErrorPrefix('Error evicting node: ', () =>
    sendSteppeOnly('evictions', () => client.put('/v1/node/{id}/evict', { id })),
  );
  const describe = async (): Promise<string> => {
    const advice = await mapLimit(eviction.Exposures, PARALLEL_REQUESTS, (each) => adviceFor(each, client));
    return `${[...summary(eviction, isStopped), '', ...exposureLines(eviction, advice)].join('\n')}\n`;
  };
  io.writeOut(formatted(flags, eviction) ?? (await describe()));
  for (const warning of warnings(eviction)) io.writeError(`Warning: ${warning}\n`);
}

/**
 * Advises how to replace an exposed secret. An app refers to each value by a versioned key, so `var put` would not
 * change what it gets.
 */
async function adviceFor({ Kind, Namespace: namespace, Name }: NodeExposure, client: ApiClient): Promise<string> {
  const id = Name.split('/')[2] ?? '';
  if (Kind !== 'variable' || Name !== variablePath(id)) return REMEDIES[Kind];
  const job = await client.get('/v1/job/{id}', { id, namespace }).catch(() => undefined);
  return job !== undefined && isAppService(marksOf(job))
    ? 'deploy new values with `steppe deploy -env-file=FILE`'
    : REMEDIES[Kind];
}

function* summary(eviction: NodeEviction, isStopped: boolean): Generator<string> {
  const { Name, NodeID, EvictTime, Certificate, RevokedJoinTokens, AdmissionKnown } = eviction;
  yield `Node ${goQuote(Name)} (${NodeID}) was evicted at ${formatTime(EvictTime)}.`;
  yield `The servers refuse its secret${Certificate === 'revoked' ? ', its certificate' : ''} and the tokens of its tasks.`;
  if (!isStopped) yield 'Its work is rescheduled, but its tasks may run until you stop the machine.';
  if (RevokedJoinTokens.length === 0) return;
  yield `Revoked join tokens: ${RevokedJoinTokens.join(', ')}. Their other nodes stay; check them with \`steppe join-token list\`.`;
  if (!AdmissionKnown) yield 'There is no record of the token that admitted it, so these are all that could have.';
}

function* exposureLines(
  { Exposures, HiddenExposures, OmittedExposures }: NodeEviction,
  advice: readonly string[],
): Generator<string> {
  const rows = Exposures.map(({ Kind, Namespace, Name }, at) => [Kind, Namespace, Name, advice[at] ?? '']);
  yield 'Secrets that it could read:';
  if (rows.length > 0) yield formatColumns([['Kind', 'Namespace', 'Name', 'Advice'], ...rows]);
  else if (HiddenExposures === 0) yield 'None are known.';
  if (HiddenExposures > 0)
    yield `Entries that your token may not see: ${HiddenExposures}. Repeat the command with a management token.`;
  if (OmittedExposures > 0)
    yield `Entries beyond the size limit: ${OmittedExposures}. Assume that it could read all secrets.`;
  yield `
The list cannot include:
- credentials in its files, such as a dns.token or a saved connection (end these with \`steppe acl token delete\`), and those for Consul and registries
- ACL tokens that users have sent to its HTTP address
- secrets of garbage-collected allocations, deleted variables and earlier policies`;
}

function* warnings({
  Certificate,
  CertificateSharedWith,
  StrictIntroductions,
  ACLEnabled,
}: NodeEviction): Generator<string> {
  if (Certificate === 'shared') {
    yield `its certificate stays valid, because these nodes use the same key: ${CertificateSharedWith.join(', ')}. Give them new keys and certificates, restart them, and repeat this command.`;
  }
  if (Certificate === 'unknown') {
    yield 'no certificate of this node is on record, so none is revoked. If it has one, run `steppe tls ca rotate`; if it has the client key, change the cluster key.';
  }
  if (Certificate === 'server') {
    yield 'it has the credentials of a server, which stay valid and can read all secrets. Remove that server, and change the CA and the cluster key.';
  }
  if (Certificate !== 'revoked' && !StrictIntroductions) {
    yield 'until then it can register as a new node, because server.client_introduction.enforcement is not "strict".';
  }
  if (!ACLEnabled) yield 'ACLs are disabled, so whoever reaches the API can read all variables and admit nodes.';
}
