import { parseJoinToken, type JoinTokenParts } from '@steppe/certificates/internal';
import { preferIpv4 } from '../cluster/server-routes.js';
import { refusal, refuseIfAny, type Problem } from '../errors.js';
import { withLock } from '../machine/lock.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import type { SetupHost } from '../machine/setup-host.js';
import { isRemote } from '../plan/advice.js';
import { parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import { layoutOf } from '../plan/layout.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { enlist } from '../steps/enlist.js';
import { finishJoin } from '../steps/finish-join.js';
import type { JoinFlags } from './flags.js';

const TOKEN_ADVICE = {
  server: `
The command line needs an ACL token on this machine. Create one where you ran \`steppe init\`, and set NOMAD_TOKEN to its secret ID:
  steppe acl token create -type=management -ttl=24h`,
  client: `
Manage the cluster from a server. Use no management token on this machine: its agent would see it.`,
};

const SERVER_FLAGS = ['rpc-port', 'serf-port', 'etcd-port', 'additional-dnsname', 'additional-ipaddress'] as const;
const MAX_INPUT_LENGTH = 4_096;
const USAGE = 'Run the command that `steppe join-token create` prints on a server, with any flags before the address.';

type Source = Pick<SetupHost, 'environment' | 'input' | 'findEtcd'>;

/** `steppe join`. @throws SETUP_REFUSED, SETUP_FAILED, JOIN_TOKEN_MALFORMED */
export async function joinCluster(flags: JoinFlags, args: readonly string[], host: SetupHost): Promise<void> {
  const { server, token } = await joinArguments(flags, args, host);
  const layout = layoutOf(token.role, flags.dir, host);
  refuseIfAny(checkDirectoryTrust(layout.configDir, host));
  await withLock(layout.configDir, host.clock, async () => {
    const installation = await enlist({ layout, flags, server: await preferIpv4(server), token }, host);
    finishJoin(installation, host);
    if (installation.settings.hasAcls && !isRemote(host)) host.print(TOKEN_ADVICE[token.role]);
  });
}

/** No error quotes an argument, which may be the token. @throws SETUP_REFUSED, JOIN_TOKEN_MALFORMED */
async function joinArguments(
  flags: JoinFlags,
  args: readonly string[],
  source: Source,
): Promise<{ readonly server: Endpoint; readonly token: JoinTokenParts }> {
  const [address = '', given = source.environment['STEPPE_JOIN_TOKEN'] ?? ''] = args;
  if (address === '' || given === '' || args.length > 2 || /^steppe\d+-(?:server|client)-/.test(address)) {
    throw refusal({ cause: 'This command takes the address of a server, and then a join token.', remedy: USAGE });
  }
  const server = parseEndpoint(address, DEFAULT_SETTINGS.httpPort);
  if (server === undefined) {
    throw refusal({
      cause: 'The address is invalid.',
      remedy: 'Write HOST, HOST:PORT, [IPV6]:PORT or https://HOST:PORT.',
    });
  }
  const token = parseJoinToken(given === '-' ? await readFirstLine(source.input()) : given);
  refuseIfAny(roleProblems(flags, token, source));
  return { server, token };
}

function roleProblems(flags: JoinFlags, { role }: JoinTokenParts, { findEtcd }: Source): readonly Problem[] {
  const other = role === 'server' ? 'client' : 'server';
  const remedy = `Create a token for a ${other} with \`steppe join-token create -role=${other}\``;
  if (flags[other] === true)
    return [{ cause: `The token is for a ${role}, not a ${other}.`, remedy: `${remedy}, or leave out -${other}.` }];
  if (role === 'server' && findEtcd === undefined) {
    const cause = 'The token is for a server, but steppe-worker can only be a client.';
    return [{ cause, remedy: `${remedy}, or install steppe and run \`steppe join\`.` }];
  }
  if (role === 'server' && flags['trust-region'] === true)
    return [{ cause: '-trust-region is for clients, but the token is for a server.', remedy: 'Leave the flag out.' }];
  return SERVER_FLAGS.filter((flag) => role === 'client' && flags[flag] !== undefined).map((flag) => ({
    cause: `-${flag} is for servers, but the token is for a client.`,
    remedy: 'Leave the flag out.',
  }));
}

async function readFirstLine(input: AsyncIterable<Uint8Array>): Promise<string> {
  let text = '';
  for await (const chunk of input) {
    text += Buffer.from(chunk).toString();
    if (text.includes('\n') || text.length > MAX_INPUT_LENGTH) break;
  }
  return text.split('\n')[0] ?? '';
}
