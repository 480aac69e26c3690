import { UnexpectedResponse } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../data/client.js';
import { readText } from '../data/read-text.js';
import { region } from '../data/region.js';
import { hasAcl } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { useMembers } from '../data/use-members.js';
import { useQuery } from '../data/use-query.js';
import { Action } from '../parts/action.js';
import { FlameGraph } from '../parts/flame-graph.js';
import { framesOf } from '../parts/frames.js';
import { LineView, textOf } from '../parts/line-view.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';

const LEVELS = ['trace', 'debug', 'info', 'warn', 'error'] as const;
const HISTORY_LINES = 500;
const PROFILE_SECONDS = 3;

/** The agent that answers, as a parameter of requests. */
type Target = { readonly node_id?: string; readonly server_id?: string };
/** Which agent of another region would answer is left to chance. */
const UNNAMED: Target = region === '' ? {} : { server_id: 'leader' };

function Log({ target }: { readonly target: Target }) {
  const [level, setLevel] = useState<(typeof LEVELS)[number]>('info');
  const open = async function* (signal: AbortSignal): AsyncGenerator<string> {
    const asked = { ...target, log_level: level, tail: HISTORY_LINES } as never;
    yield* textOf(client.stream('/v1/agent/monitor', asked, { signal }));
    throw new Error('The agent has stopped.');
  };
  return (
    <>
      <label>
        Level{' '}
        <select value={level} onChange={({ currentTarget }) => setLevel(currentTarget.value as typeof level)}>
          {LEVELS.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <LineView name="Agent log" source={JSON.stringify([target, level])} open={open} />
    </>
  );
}

/** @param props - `cpus`: how many the machine of the agent has; it runs no more workers than that */
function Schedulers({ target, cpus }: { readonly target: Target; readonly cpus: number | undefined }) {
  const live = useLive('/v1/agent/schedulers/config', target);
  const [count, setCount] = useState<number>();
  return (
    <Shown live={live}>
      {({ num_schedulers, enabled_schedulers }) => (
        <form class="filters" onSubmit={(event) => event.preventDefault()}>
          <label>
            Workers{' '}
            <input
              type="number"
              min={0}
              {...(cpus === undefined ? {} : { max: cpus })}
              value={count ?? num_schedulers}
              onInput={({ currentTarget }) => setCount(currentTarget.valueAsNumber)}
            />
          </label>
          <Action
            needs="PUT /v1/agent/schedulers/config"
            isDisabled={count === undefined || !(count >= 0 && count <= (cpus ?? count))}
            run={async () => {
              const body = { num_schedulers: count ?? num_schedulers, enabled_schedulers };
              const { num_schedulers: now } = await client.put('/v1/agent/schedulers/config', target, body);
              return now === 1 ? '1 worker is running.' : `${now} workers are running.`;
            }}
          >
            Change
          </Action>
          <span class="quiet">
            {cpus === undefined ? '' : `at most ${cpus}, one for each CPU, `}for {enabled_schedulers.join(', ')}
          </span>
        </form>
      )}
    </Shown>
  );
}

function Profiles({ target }: { readonly target: Target }) {
  const [profiles, setProfiles] = useState<readonly ReturnType<typeof framesOf>[]>([]);
  const [latest, before] = profiles;
  const capture = async (): Promise<undefined> => {
    const asked = { ...target, rest: 'profile', seconds: PROFILE_SECONDS, format: 'collapsed' };
    const text = await readText('/v1/agent/pprof/{rest}', asked).catch((error: unknown) => {
      if (hasAcl || !(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
      throw new Error('Profiling requires "enable_debug = true" in the agent configuration.');
    });
    setProfiles((earlier) => [framesOf(text), ...earlier].slice(0, 2));
    return undefined;
  };
  return (
    <>
      <Action
        needs="GET /v1/agent/pprof/profile"
        run={capture}
      >{`Profile the CPU for ${PROFILE_SECONDS} seconds`}</Action>
      {before === undefined ? null : (
        <p class="quiet">
          Compared with the previous profile: red functions take a larger share of the time, blue ones a smaller share.
        </p>
      )}
      {latest === undefined ? null : <FlameGraph profile={latest} {...(before === undefined ? {} : { before })} />}
    </>
  );
}

/** What an agent does at the moment. The agent is in the address, so that a view can be shared. */
export function Agent() {
  const members = useMembers();
  const nodes = useLive('/v1/nodes');
  const [{ of: chosen = '' }, change] = useQuery();
  const [kind, name = ''] = chosen.split(':');
  const target: Target = name === '' ? UNNAMED : kind === 'node' ? { node_id: name } : { server_id: name };
  const self = useLive('/v1/agent/self', target);
  const cpus = self.value?.stats['runtime']?.['cpu_count'];
  return (
    <Page title="Agent">
      <label>
        Agent{' '}
        <select value={chosen} onChange={({ currentTarget }) => change({ of: currentTarget.value }, { replace: true })}>
          <option value="">{region === '' ? 'this agent' : 'the leader'}</option>
          {(members.value ?? []).map(({ Name }) => (
            <option key={Name} value={`server:${Name}`}>{`server ${Name}`}</option>
          ))}
          {(nodes.value ?? []).map(({ ID, Name }) => (
            <option key={ID} value={`node:${ID}`}>{`node ${Name}`}</option>
          ))}
        </select>
      </label>
      <div class="cards">
        <section class="wide" aria-labelledby="log">
          <h2 id="log">Log</h2>
          <Log target={target} />
        </section>
        <section class="wide" aria-labelledby="profile">
          <h2 id="profile">Profile</h2>
          <Profiles target={target} />
        </section>
        {kind === 'node' ? null : (
          <section aria-labelledby="schedulers">
            <h2 id="schedulers">Scheduler workers</h2>
            <Schedulers key={chosen} target={target} cpus={cpus === undefined ? undefined : Number(cpus)} />
          </section>
        )}
        <section class="wide" aria-labelledby="configuration">
          <h2 id="configuration">Configuration</h2>
          <Shown live={self}>{({ config }) => <pre tabIndex={0}>{JSON.stringify(config, undefined, 2)}</pre>}</Shown>
        </section>
      </div>
    </Page>
  );
}
