import { region } from '../data/region.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Card } from '../parts/card.js';
import { CopyButton } from '../parts/copy-button.js';
import type { Fact } from '../parts/facts.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Tabs, useTab } from '../parts/tabs.js';
import { AgentChoice } from './agent/agent-choice.js';
import { AgentLog } from './agent/agent-log.js';
import { Profiles } from './agent/profiles.js';
import { Runtime } from './agent/runtime.js';
import { Schedulers } from './agent/schedulers.js';
import type { Target } from './agent/target.js';

/** Without a name, any server of another region might answer. */
const UNNAMED: Target = region === '' ? {} : { server_id: 'leader' };

const TABS = [
  { name: 'logs', title: 'Logs' },
  { name: 'profile', title: 'Profile' },
  { name: 'settings', title: 'Settings' },
];

const nonEmptyString = (value: unknown): string | undefined =>
  typeof value === 'string' && value !== '' ? value : undefined;

function factsOf(config: Readonly<Record<string, unknown>>): readonly Fact[] {
  const part = (name: string) => (config[name] ?? {}) as Readonly<Record<string, unknown>>;
  const roles = ['Server', 'Client'].filter((name) => part(name)['Enabled'] === true);
  return [
    ['Name', nonEmptyString(config['NodeName'])],
    ['Role', nonEmptyString(roles.join(' and ').toLowerCase())],
    ['Region', nonEmptyString(config['Region'])],
    ['Datacenter', nonEmptyString(config['Datacenter'])],
    ['Version', nonEmptyString(part('Version')['VersionMetadata'])?.replace(/^steppe\./, 'Steppe ')],
    ['API of Nomad', nonEmptyString(part('Version')['Version'])],
  ];
}

/** Shows the log, profiles and settings of an agent. The URL names the agent, so that a view can be shared. */
export function Agent() {
  const [{ of: chosen = '' }, change] = useQuery();
  const [kind, name = ''] = chosen.split(':');
  const target: Target = name === '' ? UNNAMED : kind === 'node' ? { node_id: name } : { server_id: name };
  const self = useLive('/v1/agent/self', target);
  const tab = useTab(TABS);
  const cpus = self.value?.stats['runtime']?.['cpu_count'];
  const configuration = self.value && JSON.stringify(self.value.config, undefined, 2);
  return (
    <Page
      title="Agent"
      facts={self.value && factsOf(self.value.config)}
      actions={<AgentChoice chosen={chosen} choose={(of) => change({ of }, { replace: true })} />}
    >
      <Tabs tabs={TABS} />
      {tab === 'logs' ? <AgentLog target={target} /> : null}
      {/* Profiles stay while the user looks at another tab. */}
      <div hidden={tab !== 'profile'}>
        <div key={chosen} class="stack">
          {tab === 'profile' ? <Runtime target={target} /> : null}
          <Profiles target={target} />
        </div>
      </div>
      {tab === 'settings' ? (
        <div class="stack">
          {kind === 'node' ? null : (
            <Card title="Scheduler workers">
              <Schedulers key={chosen} target={target} cpus={cpus === undefined ? undefined : Number(cpus)} />
            </Card>
          )}
          <Card
            title="Configuration"
            actions={configuration && <CopyButton text={configuration} what="the configuration" />}
          >
            <Shown live={self}>{() => <pre tabIndex={0}>{configuration}</pre>}</Shown>
          </Card>
        </div>
      ) : null}
    </Page>
  );
}
