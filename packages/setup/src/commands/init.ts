import { fileInEffect } from '@steppe/certificates/internal';
import { shellWord } from '@steppe/command-line';
import { renameDurablySync } from '@steppe/runtime/internal';
import { rmSync } from 'node:fs';
import { bootstrapAcls, createJoinToken, type Administration } from '../cluster/administration.js';
import { saveConnection } from '../connection/save-connection.js';
import { failure, problemsOf, refuseIfAny } from '../errors.js';
import { isPresent, readIfPresent } from '../machine/files.js';
import { withLock } from '../machine/lock.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import type { SetupHost } from '../machine/setup-host.js';
import { isRemote } from '../plan/advice.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { layoutOf, type Layout } from '../plan/layout.js';
import type { Backup } from '../restore/backup.js';
import { prepareRestore } from '../restore/prepare-restore.js';
import { restoreBackup } from '../restore/restore-backup.js';
import { returnAdvice } from '../restore/return-advice.js';
import { repeatLostBootstrap } from '../steps/acl-bootstrap.js';
import { foundRegion } from '../steps/found-region.js';
import { ownApi, type Installation } from '../steps/installation.js';
import { addLocalClient } from '../steps/local-client.js';
import type { InitFlags } from './flags.js';

/** A server token gives access to all secrets, so it expires soon. */
const JOIN_TOKEN_TTL = { server: '1h', client: '24h' };

/**
 * Implements `steppe init`.
 * @param backup - the content of `-restore`
 * @returns the connection to the running server, unless a workstation has started this command, and goes on from there
 * @throws SETUP_REFUSED, SETUP_FAILED
 */
export async function initCluster(
  given: InitFlags,
  host: SetupHost,
  backup?: Backup,
): Promise<Readonly<Record<'address' | 'ca' | 'tlsServerName' | 'token', string>> | undefined> {
  // A client on this machine may have another CA than the backup, so it must join again.
  const hasClient = backup !== undefined && isPresent(layoutOf('client', given.dir, host).record);
  const flags = { ...given, client: given.client ?? hasClient };
  const layout = layoutOf('server', flags.dir, host);
  refuseIfAny(checkDirectoryTrust(layout.configDir, host));
  return withLock(layout.configDir, host.clock, async () => {
    const hasMoved = await prepareRestore({ layout, flags, backup }, host);
    const installation = await foundRegion(layout, flags, host, backup).catch((error: unknown) => {
      // After files were moved, a refusal becomes a failure, because a refusal claims that nothing has been changed.
      throw hasMoved
        ? failure(
            problemsOf(error)
              .map(({ cause, remedy }) => `${cause} ${remedy}`)
              .join('\n'),
          )
        : error;
    });
    if (backup !== undefined && flags['no-start'] !== true) await restoreBackup(installation, backup, host);
    const pending = readIfPresent(layout.pendingToken);
    if (flags['no-start'] === true) {
      if (flags.client) host.warn('The client agent is set up only when the server runs: pass -client then too.');
      if (pending === undefined) return undefined;
      host.print(
        `Repeat this command when the agent runs: it then ${backup ? 'restores the state' : 'bootstraps ACLs'}.`,
      );
      return undefined;
    }
    const token = (pending ?? readIfPresent(layout.token) ?? '').trim();
    const administration = { api: ownApi(installation), token, clock: host.clock };
    if (pending === undefined) await repeatLostBootstrap(layout, administration, host);
    else if (backup === undefined) await bootstrapAcls(administration);
    const isSaved = connect(installation, administration, host);
    if (flags.client) {
      if (token === '') throw failure(`-client needs a management token in ${layout.token}.`);
      await addLocalClient({ init: flags, server: installation.settings, administration }, host);
    }
    const situation = { serverName: installation.settings.name, isRemote: isRemote(host) };
    const advice =
      backup && pending !== undefined && !flags['all-lost'] ? `${await returnAdvice(administration, situation)}\n` : '';
    if (isRemote(host)) {
      if (pending !== undefined) finishFounding(layout);
      if (advice !== '') host.print(advice);
      return undefined;
    }
    if (pending === undefined) {
      const roles = installation.settings.isSingle ? '-role=client`' : '-role=server` or `-role=client`';
      host.print(`\nTo add a machine, run \`steppe join-token create ${roles}.`);
    } else {
      const commands = await joinCommands(installation, administration, flags);
      // This comes last, so that an interrupted run is finished with the same output.
      finishFounding(layout);
      host.print(`${commands}\n${advice}${backupAdvice(installation)}`);
    }
    host.print(isSaved ? '\nTry: steppe status' : connectionVariables(installation));
    const { api } = administration;
    return { address: `https://${formatEndpoint(api)}`, ca: api.trust.ca, tlsServerName: api.trust.name, token };
  });
}

function finishFounding(layout: Layout): void {
  renameDurablySync(layout.pendingToken, layout.token);
  rmSync(layout.bootstrapDigest, { force: true });
}

const connect = ({ layout }: Installation, { api, token }: Administration, host: SetupHost): boolean =>
  saveConnection(
    { address: `https://${formatEndpoint(api)}`, ca: api.trust.ca, tlsServerName: api.trust.name, token, layout },
    host,
  );

async function joinCommands(
  { settings }: Installation,
  administration: Administration,
  flags: InitFlags,
): Promise<string> {
  const address = shellWord(formatEndpoint({ host: settings.address, port: settings.httpPort }));
  const command = async (role: 'server' | 'client'): Promise<string> =>
    `join ${flags.systemd === true ? '-systemd ' : ''}${address} ${await createJoinToken(administration, role, JOIN_TOKEN_TTL[role])}`;
  const ofServer = settings.isSingle
    ? ''
    : `\nTo add a server, run this on it. Three survive the loss of one:\n  steppe ${await command('server')}\n`;
  const { outerAddress: outer, httpPort: port } = settings;
  const outside =
    outer === '' || outer === settings.address
      ? ''
      : `\nOutside the network of this server, give a client the address ${shellWord(formatEndpoint({ host: outer, port }))} instead.`;
  return `${ofServer}
To add a client, run this on it, with steppe or steppe-worker:
  steppe ${await command('client')}${outside}

Keep join tokens secret. Those for servers expire in ${JOIN_TOKEN_TTL.server}, and for clients in ${JOIN_TOKEN_TTL.client}; \`steppe join-token create\` makes new ones.`;
}

const backupAdvice = ({ layout }: Installation): string => `
The management token is in ${layout.token}.
Run \`steppe backup FILE\` regularly: that file has all that new servers need.`;

function connectionVariables(installation: Installation): string {
  const { layout } = installation;
  const api = ownApi(installation);
  return `
To use the command line with this cluster:
  export NOMAD_ADDR=${shellWord(`https://${formatEndpoint(api)}`)} NOMAD_CACERT=${shellWord(fileInEffect(layout.ca, layout.dataDir))}
  export NOMAD_TLS_SERVER_NAME=${shellWord(api.trust.name)}
  export NOMAD_TOKEN=$(cat ${shellWord(layout.token)})`;
}
