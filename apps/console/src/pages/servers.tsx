import type { AgentMember } from '@steppe/api';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { useMembers } from '../data/use-members.js';
import { Action } from '../parts/action.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Moment } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';

const MS_PER_NS = 1e-6;

function Suspicions() {
  const gossip = useLive('/v1/agent/gossip');
  return (
    <section class="wide" aria-labelledby="suspicions">
      <h2 id="suspicions">Suspected members</h2>
      <Shown live={gossip}>
        {({ Members }) => {
          const rows = Members.flatMap(({ Name, Suspicions: all }) => all.map((each) => ({ ...each, Name })));
          return (
            <DataTable
              caption="Suspected members"
              nothing="No member has missed a probe."
              rows={rows}
              keyOf={({ Name, Since }) => `${Name} ${Since}`}
              columns={[
                { name: 'Member', by: ({ Name }) => Name, show: ({ Name }) => Name },
                { name: 'Since', by: ({ Since }) => Since, show: ({ Since }) => <Moment at={Date.parse(Since)} /> },
                { name: 'Suspected by', show: ({ Accusers }) => Accusers.map(({ Name }) => Name).join(', ') },
                { name: 'Outcome', show: ({ Outcome }) => Outcome },
              ]}
            />
          );
        }}
      </Shown>
    </section>
  );
}

function Encryption({ isOn }: { readonly isOn: boolean }) {
  return (
    <section aria-labelledby="keys">
      <h2 id="keys">Gossip encryption</h2>
      {isOn ? <Keys /> : <p>Gossip is not encrypted: anyone on the network can read it.</p>}
    </section>
  );
}

/** Gossip health and the keyring, which only servers report. */
function Gossip() {
  const self = useLive('/v1/agent/self');
  return (
    <Shown live={self}>
      {({ stats: { serf } }) =>
        serf === undefined ? (
          <p class="quiet">
            The agent that serves this page is not a server. On a server, this page also shows gossip health and
            encryption keys.
          </p>
        ) : (
          <div class="cards">
            <Encryption isOn={serf['encrypted'] === 'true'} />
            <Suspicions />
          </div>
        )
      }
    </Shown>
  );
}

function Keys() {
  const keys = useLive('/v1/agent/keyring/{rest}', { rest: 'list' });
  const rotate = async (): Promise<string> => {
    const bytes = crypto.getRandomValues(new Uint8Array(32));
    await client.put('/v1/agent/keyring/{rest}', { rest: 'rotate' }, { Key: btoa(String.fromCodePoint(...bytes)) });
    return 'All servers use the new key.';
  };
  return (
    <Shown live={keys}>
      {({ Keys: all, NumNodes }) => (
        <>
          <ul class="plain">
            {Object.entries(all).map(([key, count]) => (
              <li key={key}>
                <code>{key.slice(0, 6)}…</code> on {count} of {NumNodes} servers
              </li>
            ))}
          </ul>
          <Action
            needs="PUT /v1/agent/keyring/rotate"
            run={rotate}
            consequence="The servers will install a new random key, switch to it, and remove the old one."
          >
            Rotate the key
          </Action>
        </>
      )}
    </Shown>
  );
}

/** The servers of the gossip pool. */
export function Servers() {
  const members = useMembers();
  const leader = useLive('/v1/status/leader');
  const gossip = useLive('/v1/agent/gossip');
  const distances = new Map((gossip.value?.Members ?? []).map(({ Name, RTT }) => [Name, RTT ?? undefined]));
  const isLeader = ({ Addr, Tags }: AgentMember): boolean => leader.value === `${Addr}:${Tags?.['port'] ?? ''}`;
  return (
    <Page title="Servers">
      <Shown live={members}>
        {(rows) => (
          <DataTable<AgentMember>
            caption="Servers"
            nothing="There are no servers."
            rows={rows}
            keyOf={({ Name }) => Name}
            columns={[
              {
                name: 'Server',
                by: ({ Name }) => Name,
                show: (member) => `${member.Name}${isLeader(member) ? ' (leader)' : ''}`,
              },
              { name: 'Status', by: ({ Status }) => Status, show: ({ Status }) => <Label status={Status} /> },
              { name: 'Address', show: ({ Addr, Port }) => `${Addr}:${Port}` },
              {
                name: 'Round trip',
                isNumber: true,
                by: ({ Name }) => distances.get(Name) ?? 0,
                show: ({ Name }) => {
                  const distance = distances.get(Name);
                  return distance === undefined ? '' : `${(distance * MS_PER_NS).toFixed(1)} ms`;
                },
              },
              { name: 'Datacenter', by: ({ Tags }) => Tags?.['dc'] ?? '', show: ({ Tags }) => Tags?.['dc'] },
              { name: 'Version', by: ({ Tags }) => Tags?.['build'] ?? '', show: ({ Tags }) => Tags?.['build'] },
            ]}
          />
        )}
      </Shown>
      <Gossip />
    </Page>
  );
}
