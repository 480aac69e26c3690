import type { HostVolumeStub } from '@steppe/api';
import { client } from '../../data/client.js';
import { shownRegion } from '../../data/use-regions.js';
import { accessLink } from '../../pages/access/access-link.js';
import { csiVolumeLink, pluginLink } from '../../pages/csi/csi-address.js';
import { variableLink } from '../../pages/variables/variable-address.js';
import { volumeLink } from '../../pages/volumes/volume-address.js';
import { nodeItem, shortId } from './describe.js';
import type { Item } from './item.js';
import { narrow } from './narrow.js';
import { isIdPrefix } from './rank.js';
import { EVERYWHERE, fuzzy, PAGE, type Source } from './source.js';

const withQuery = (path: string, query: Readonly<Record<string, string>>): string =>
  `${path}?${new URLSearchParams(query).toString()}`;

export const nodes: Source = async ({ text, signal }) => {
  const found = await narrow(text, { names: ['Name'], ids: ['ID', 'Address'] }, (filter) =>
    client.page('/v1/nodes', { ...PAGE, filter }, { signal }),
  );
  return found.map(nodeItem);
};

const searchServers: Source = async ({ once }) => {
  const { Members } = await once('members', (signal) => client.get('/v1/agent/members', {}, { signal }));
  return Members.filter(({ Tags }) => Tags?.['region'] === shownRegion).map(({ Name, Addr, Tags, Status }) => ({
    kind: 'Servers',
    title: Name,
    details: [Addr ?? '', Tags?.['dc'] ?? ''],
    ids: [Addr ?? '', Tags?.['id'] ?? ''],
    // Gossip does not tell whether a server that is alive is also healthy.
    status: Status === 'alive' ? { text: Status, tone: 'neutral' } : { text: Status },
    href: '/servers',
  }));
};

const searchVariables: Source = async ({ text, signal }) => {
  const found = await narrow(text, { names: ['Path'] }, (filter) =>
    client.page('/v1/vars', { ...EVERYWHERE, ...PAGE, filter }, { signal }),
  );
  return found.map((each) => ({
    kind: 'Variables',
    title: each.Path,
    details: [each.Namespace],
    href: variableLink(each),
  }));
};

const volumeItem = (volume: Pick<HostVolumeStub, 'ID' | 'Name' | 'Namespace'>): Item => ({
  kind: 'Volumes',
  title: volume.Name,
  details: [shortId(volume.ID), volume.Namespace],
  ids: [volume.ID],
  href: volumeLink(volume),
});

const searchVolumes: Source = async (query) => {
  const list = async (prefix: string, signal: AbortSignal): Promise<readonly Item[]> =>
    (await client.get('/v1/volumes', { ...EVERYWHERE, type: 'host', prefix }, { signal })).map(volumeItem);
  const Context = 'host_volumes';
  const found = await fuzzy(Context, query);
  if (found === undefined) return query.once('volumes', (signal) => list('', signal));
  return [
    ...found
      .of(Context)
      .map(({ ID: Name, Scope: [Namespace = '', ID = ''] = [] }) => volumeItem({ ID, Name, Namespace })),
    ...(isIdPrefix(query.text) ? await list(query.text.toLowerCase(), query.signal) : []),
  ];
};

const searchCsiVolumes: Source = async ({ text, signal }) => {
  const found = await narrow(text, { names: ['ID', 'Name', 'ExternalID'] }, (filter) =>
    client.page('/v1/volumes?type=csi', { ...EVERYWHERE, ...PAGE, filter }, { signal }),
  );
  return found.map((volume) => ({
    kind: 'Volumes',
    title: volume.ID,
    details: ['CSI', volume.PluginID, volume.Namespace],
    aliases: [volume.Name, volume.ExternalID],
    href: csiVolumeLink(volume),
  }));
};

const searchPlugins: Source = async ({ once }) =>
  (await once('plugins', (signal) => client.get('/v1/plugins', { type: 'csi' }, { signal }))).map(
    ({ ID, Provider }) => ({
      kind: 'CSI plugins',
      title: ID,
      details: [Provider],
      href: pluginLink(ID),
    }),
  );

const searchNamespaces: Source = async ({ once }) =>
  (await once('namespaces', (signal) => client.get('/v1/namespaces', {}, { signal }))).map(({ Name, Description }) => ({
    kind: 'Namespaces',
    title: Name,
    details: [Description],
    href: withQuery('/jobs', { namespace: Name }),
  }));

const searchNodePools: Source = async ({ once }) =>
  (await once('pools', (signal) => client.get('/v1/node/pools', {}, { signal }))).map(({ Name, Description }) => ({
    kind: 'Node pools',
    title: Name,
    details: [Description],
    // No node names the built-in pool of all nodes.
    href: Name === 'all' ? '/clients' : withQuery('/clients', { pool: Name }),
  }));

const searchPolicies: Source = async ({ once }) =>
  (await once('policies', (signal) => client.get('/v1/acl/policies', {}, { signal }))).map(({ Name, Description }) => ({
    kind: 'Policies',
    title: Name,
    details: [Description],
    href: accessLink('policy', Name),
  }));

const searchRoles: Source = async ({ once }) =>
  (await once('roles', (signal) => client.get('/v1/acl/roles', {}, { signal }))).map(({ ID, Name, Description }) => ({
    kind: 'Roles',
    title: Name,
    details: [Description],
    ids: [ID],
    href: accessLink('role', ID),
  }));

const searchTokens: Source = async ({ text, signal }) => {
  const found = await narrow(text, { names: ['Name'], ids: ['AccessorID'] }, (filter) =>
    client.page('/v1/acl/tokens', { ...PAGE, filter }, { signal }),
  );
  return found.map(({ AccessorID, Name, Type }) => ({
    kind: 'Tokens',
    title: Name || shortId(AccessorID),
    details: [shortId(AccessorID), Type],
    ids: [AccessorID],
    href: accessLink('token', AccessorID),
  }));
};

const searchAuthMethods: Source = async ({ once }) =>
  (await once('methods', (signal) => client.get('/v1/acl/auth-methods', {}, { signal }))).map(({ Name, Type }) => ({
    kind: 'Auth methods',
    title: Name,
    details: [Type],
    href: accessLink('method', Name),
  }));

/** Machines, data and what divides them. */
export const CLUSTER_SOURCES: readonly Source[] = [
  nodes,
  searchServers,
  searchVariables,
  searchVolumes,
  searchCsiVolumes,
  searchPlugins,
  searchNamespaces,
  searchNodePools,
];

/** Agents without ACLs refuse these. */
export const ACL_SOURCES: readonly Source[] = [searchPolicies, searchRoles, searchTokens, searchAuthMethods];
