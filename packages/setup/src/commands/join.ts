import { saveConnection } from '../connection/save-connection.js';
import { refuseIfAny } from '../errors.js';
import { withLock } from '../machine/lock.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { layoutOf } from '../plan/layout.js';
import { enlist } from '../steps/enlist.js';
import { ownApi } from '../steps/installation.js';
import type { JoinFlags } from './flags.js';
import { joinArguments } from './join-arguments.js';

const TOKEN_ADVICE = {
  server: `
The command line needs an ACL token on this machine. Create one where you ran \`steppe init\`, and set NOMAD_TOKEN to its secret ID:
  steppe acl token create -type=management -ttl=24h`,
  client: `
Manage the cluster from a server. Use no management token on this machine: its agent would see it.`,
};

/** `steppe join`. @throws SETUP_REFUSED, SETUP_FAILED, JOIN_TOKEN_MALFORMED */
export async function joinCluster(flags: JoinFlags, args: readonly string[], host: SetupHost): Promise<void> {
  const { server, token } = await joinArguments(flags, args, host);
  const layout = layoutOf(token.role, flags.dir, host);
  refuseIfAny(checkDirectoryTrust(layout.configDir, host));
  await withLock(layout.configDir, host.clock, async () => {
    const installation = await enlist({ layout, flags, server, token }, host);
    const { trust, ...own } = ownApi(installation);
    const address = `https://${formatEndpoint(own)}`;
    saveConnection({ address, ca: trust.ca, tlsServerName: trust.name, token: '' }, host);
    if (installation.settings.hasAcls) host.print(TOKEN_ADVICE[token.role]);
  });
}
