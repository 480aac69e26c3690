import type { AgentIdentity } from '@steppe/agent-core';
import { memberDir, memberName, runsMember, serverDir, type RpcCertificates } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import { clusterTls, createMemberState, type KnownServer, type TunnelTls } from '@steppe/etcd-members';
import { MemberStateFile } from '@steppe/etcd-members/internal';
import { parseServerMember, type Membership } from '@steppe/gossip';
import type { StateOptions } from '@steppe/state';
import { Secret } from '@steppe/values';
import { join } from 'node:path';
import { isSteppeServer } from '../cluster/server-peers.js';
import type { StoredMembershipRules } from './membership-rules.js';

export interface MemberSources {
  readonly identity: AgentIdentity;
  readonly membership: Membership;
  readonly certificates: RpcCertificates;
  readonly rules: StoredMembershipRules;
  /** The `PATH` in which to look for etcd. */
  readonly searchPath: string;
}

/** How long etcd keeps running without its agent: long enough for an upgrade. */
const LINGER_MS = 300_000;
/** A publicly known key, for servers with `insecure = true`. */
const NO_KEY = new Secret('insecure');

/** Empty for a server without an etcd member. */
export const readEtcdClusterId = (config: AgentConfig): string =>
  runsMember(config) ? (new MemberStateFile(memberDir(serverDir(config) ?? '')).record?.cluster.id ?? '') : '';

/** Settings for a server that stores the state together with the others, in etcd members that they run. */
export function memberSettings(config: AgentConfig, sources: MemberSources): StateOptions {
  const { region, addresses, server } = config;
  const { etcd, engine } = server.state;
  const directory = serverDir(config) ?? '';
  const { identity, membership, rules, searchPath } = sources;
  return {
    engine: 'other',
    create: (single, deps) =>
      createMemberState(
        {
          folder: memberDir(directory),
          singleFolder: join(directory, 'state'),
          staysInEtcd: engine === 'etcd',
          region,
          host: addresses.rpc,
          port: etcd.peerPort,
          program: etcd.program,
          forceVersion: etcd.forceVersion,
          searchPath,
          lingerMs: LINGER_MS,
          quotaBytes: etcd.quotaBytes,
          slowness: server.raftMultiplier,
          historyMs: etcd.compactAfterMs,
          prefix: `${etcd.prefix.replace(/(?<!\/)\/+$/, '')}/${region}`,
        },
        {
          servers: () => otherServers(membership, identity),
          onServersChange: (listener) => void membership.onDidChange(listener),
          isLeaving: () => isLeaving(membership, identity),
          tls: () => tunnelTls(config, sources),
          rules: () => rules.current,
          holdings: () => rules.holdings,
        },
        single,
        deps,
      ),
  };
}

const isLeaving = (membership: Membership, identity: AgentIdentity): boolean =>
  membership.members().some(({ name, status }) => name === memberName(identity) && status !== 'alive');

/** Other Steppe servers of the region. One that was renamed or has returned counts as alive. */
function otherServers(membership: Membership, { region, serverId }: AgentIdentity): readonly KnownServer[] {
  const servers = new Map<string, KnownServer>();
  // Pruned members come first, so that a listed member of the same server overrides them.
  for (const member of [...membership.pruned(), ...membership.members()]) {
    const server = parseServerMember(member);
    if (server?.region !== region || server.id === serverId || !isSteppeServer(server)) continue;
    const status = member.status === 'alive' || member.status === 'failed' ? member.status : 'left';
    if (servers.get(server.id)?.status === 'alive') continue;
    const supervisor = server.etcdAddress === undefined ? {} : { supervisorAddress: server.etcdAddress };
    servers.set(server.id, { id: server.id, name: member.name, address: server.peerAddress, status, ...supervisor });
  }
  return [...servers.values()];
}

/** Certificates from the `tls` block, or else from the cluster's key. */
function tunnelTls(
  { server, insecure }: AgentConfig,
  { certificates, membership }: Pick<MemberSources, 'certificates' | 'membership'>,
): TunnelTls | undefined {
  const { current } = certificates;
  if (current !== undefined) {
    const { ca, cert, key, verifyServerHostname: _, certFile: _path, ...rest } = current;
    // The same CA signs the certificates of clients and users.
    return { ...rest, ca: String(ca), cert: String(cert), key: String(key), isNameNeeded: true };
  }
  const [first, ...others] = membership.localKeys();
  if (first !== undefined) return clusterTls([first, ...others]);
  if (!server.encrypt.isEmpty) return clusterTls([server.encrypt]);
  return insecure ? clusterTls([NO_KEY]) : undefined;
}
