import { KeyRound } from 'lucide-preact';
import { client } from '../../data/client.js';
import { counted } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Moment } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';

/** Status with which a client agent refuses a server-only route. */
const NOT_IMPLEMENTED = 501;

function Suspicions() {
  const gossip = useLive('/v1/agent/gossip');
  return (
    <Card title="Suspected members">
      <Shown live={gossip}>
        {({ Members }) => {
          const rows = Members.flatMap(({ Name, Suspicions: all }) => all.map((each) => ({ ...each, Name })));
          return rows.length === 0 ? (
            <p class="quiet">No member has missed a gossip probe.</p>
          ) : (
            <DataTable
              caption="Suspected members"
              nothing=""
              rows={rows.toSorted((a, b) => Date.parse(b.Since) - Date.parse(a.Since))}
              keyOf={({ Name, Since }) => `${Name} ${Since}`}
              columns={[
                { name: 'Member', by: ({ Name }) => Name, show: ({ Name }) => Name },
                { name: 'Since', by: ({ Since }) => Since, show: ({ Since }) => <Moment at={Date.parse(Since)} /> },
                {
                  name: 'Suspected by',
                  isProse: true,
                  show: ({ Accusers }) => Accusers.map(({ Name }) => Name).join(', '),
                },
                { name: 'Outcome', show: ({ Outcome }) => Outcome },
              ]}
            />
          );
        }}
      </Shown>
    </Card>
  );
}

async function rotate(): Promise<string> {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  await client.put('/v1/agent/keyring/{rest}', { rest: 'rotate' }, { Key: btoa(String.fromCodePoint(...bytes)) });
  return 'All servers use the new key.';
}

function Keys() {
  const keys = useLive('/v1/agent/keyring/{rest}', { rest: 'list' });
  return (
    <Shown live={keys}>
      {({ Keys: all, NumNodes }) => (
        <ul class="plain">
          {Object.entries(all).map(([key, count]) => (
            <li key={key}>
              The key <code>{key.slice(0, 6)}…</code> is installed on {count} of {counted(NumNodes, 'server')}.
            </li>
          ))}
        </ul>
      )}
    </Shown>
  );
}

function Encryption() {
  const self = useLive('/v1/agent/self');
  const isOn = self.value?.stats.serf?.['encrypted'] === 'true';
  const rotation = (
    <Action
      icon={KeyRound}
      needs="PUT /v1/agent/keyring/rotate"
      run={rotate}
      consequence="The servers will install a new random key, switch to it, and remove the old one. They refuse if that would lock out a server that is down, or nodes that use the client key."
    >
      Rotate the key
    </Action>
  );
  return (
    <Card title="Gossip encryption" actions={isOn ? rotation : undefined}>
      <Shown live={self}>
        {() =>
          isOn ? (
            <Keys />
          ) : (
            <p>
              <Label status="off" tone="warning" />{' '}
              {self.value?.stats.serf?.['closed'] === 'true'
                ? 'This server has no cluster key, so it gossips with nobody.'
                : 'Anyone on the network can read the gossip between the servers.'}
            </p>
          )
        }
      </Shown>
    </Card>
  );
}

/** Gossip health and the keyring, which only servers report. */
export function Gossip() {
  if (useLive('/v1/agent/gossip').status === NOT_IMPLEMENTED) {
    return <p class="quiet">Open the console on a server to see gossip health and encryption keys.</p>;
  }
  return (
    <>
      <Suspicions />
      <Encryption />
    </>
  );
}
