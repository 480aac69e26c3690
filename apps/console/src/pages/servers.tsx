import { Server } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { agentLink } from '../data/agent-link.js';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { useMembers } from '../data/use-members.js';
import { useOutage } from '../data/use-outage.js';
import { Card } from '../parts/card.js';
import { versionOrder } from '../parts/cell-order.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Version } from '../parts/version.js';
import { Gossip } from './servers/gossip.js';
import { QuorumSummary } from './servers/quorum-summary.js';
import { isRemovable, ServerActions } from './servers/server-actions.js';
import { serverRows, shortDuration, summaryOf, type ServerFacts, type ServerRow } from './servers/server-rows.js';

const MS_PER_NS = 1e-6;
const PEERS = '/v1/operator/raft/configuration';
const AUTOPILOT = '/v1/operator/autopilot/health';

const tag = (name: string, key: string): Column<ServerRow> => ({
  name,
  isMinor: true,
  by: ({ member }) => member?.Tags?.[key] ?? '',
  show: ({ member }) => member?.Tags?.[key],
});

function ServerTable({ rows, hasLeader }: { readonly rows: readonly ServerRow[]; readonly hasLeader: boolean }) {
  const gossip = useLive('/v1/agent/gossip');
  const distances = new Map((gossip.value?.Members ?? []).map(({ Name, RTT }) => [Name, RTT ?? undefined]));
  const distanceOf = ({ name, member }: ServerRow): number | undefined =>
    member?.Status === 'alive' ? distances.get(name) : undefined;
  const ifAny = (has: (row: ServerRow) => boolean, column: Column<ServerRow>): readonly Column<ServerRow>[] =>
    rows.some(has) ? [column] : [];
  return (
    <DataTable<ServerRow>
      caption="Servers"
      icon={Server}
      nothing="No server of this region is known."
      rows={rows}
      keyOf={({ name }) => name}
      columns={[
        {
          name: 'Name',
          by: ({ name }) => name,
          show: ({ name }) => (
            <Link class="server-name" title={name} href={agentLink('server', name)}>
              {name}
            </Link>
          ),
        },
        {
          name: 'Status',
          by: ({ status }) => status,
          show: ({ status, tone }) => <Label status={status} tone={tone} />,
        },
        ...ifAny(({ role }) => role !== '', { name: 'Role', by: ({ role }) => role, show: ({ role }) => role || null }),
        {
          name: 'RPC address',
          show: ({ address, member }) => (
            <span title={member && `Gossip: ${member.Addr ?? ''}, port ${member.Port}`}>{address}</span>
          ),
        },
        tag('Datacenter', 'dc'),
        {
          name: 'Version',
          isMinor: !rows.some(({ member }) => member?.Tags?.['installed'] !== undefined),
          by: ({ member }) => versionOrder(member?.Tags?.['build'] ?? ''),
          show: ({ member }) => (
            <Version build={member?.Tags?.['build'] ?? ''} installed={member?.Tags?.['installed']} />
          ),
        },
        ...ifAny(({ lastContact }) => lastContact !== undefined, {
          name: 'Last contact',
          isNumber: true,
          show: ({ lastContact }) => (lastContact === undefined ? null : shortDuration(lastContact)),
        }),
        // The actions need its room.
        ...ifAny((row) => distanceOf(row) !== undefined && !rows.some(isRemovable), {
          name: 'Round trip',
          isNumber: true,
          isMinor: true,
          by: (row) => distanceOf(row) ?? 0,
          show: (row) => {
            const distance = distanceOf(row);
            return distance === undefined ? null : `${(distance * MS_PER_NS).toFixed(1)} ms`;
          },
        }),
        ...ifAny(isRemovable, {
          name: 'Actions',
          show: (row) => (isRemovable(row) ? <ServerActions row={row} hasLeader={hasLeader} /> : null),
        }),
      ]}
    />
  );
}

/** The servers of the region, and their quorum. */
export function Servers() {
  const members = useMembers();
  const outage = useOutage();
  const named = useLive('/v1/status/leader', { stale: true });
  // A leader that is still named but does not work, or was named before the connection broke, proves nothing.
  const isUnsure = named.problem !== undefined || outage?.isStale === true;
  const leader = isUnsure && named.value !== '' ? undefined : named.value;
  const hasLeader = Boolean(leader);
  const active = useLive('/v1/status/peers', { stale: true });
  const peers = useLive(useAllowed(`GET ${PEERS}`) ? PEERS : undefined, { stale: true });
  const autopilot = useLive(useAllowed(`GET ${AUTOPILOT}`) && hasLeader ? AUTOPILOT : undefined);
  const facts: ServerFacts = {
    members: members.value ?? [],
    leader,
    active: active.value,
    peers: peers.value?.Servers ?? undefined,
    autopilot: autopilot.problem === undefined ? autopilot.value : undefined,
  };
  const [rows, summary] = [serverRows(facts), summaryOf(facts)];
  const hasServers = facts.members.length > 0;
  const leading = rows.find(({ role }) => role === 'leader') ?? (leader ? { name: leader, address: '' } : undefined);
  const status = hasServers ? <Label status={summary.status} tone={summary.tone} /> : undefined;
  return (
    <Page title="Servers" status={status} facts={!hasServers && hasLeader ? [['Leader', leader]] : undefined}>
      <div class="stack">
        {hasServers ? <QuorumSummary summary={summary} leader={leading} /> : null}
        <Card title="Members">
          <Shown live={members}>{() => <ServerTable rows={rows} hasLeader={hasLeader} />}</Shown>
        </Card>
        <Gossip />
      </div>
    </Page>
  );
}
