import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { Shown } from '../../parts/shown.js';
import type { Target } from './target.js';

/** A server's scheduler workers. @param props - `cpus`: how many its machine has; it runs no more workers than that */
export function Schedulers({ target, cpus }: { readonly target: Target; readonly cpus: number | undefined }) {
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
            {cpus === undefined ? '' : `At most ${cpus}, one for each CPU. `}They process evaluations of the types{' '}
            {enabled_schedulers.join(', ')}.
          </span>
        </form>
      )}
    </Shown>
  );
}
