import type { Node as NodeObject } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { Moment } from '../../parts/moment.js';

const MINUTE_NS = 60e9;

/** The kinds of drain deadlines. */
const PACES = { within: 'within', calm: 'without a deadline', now: 'immediately' } as const;
type Pace = keyof typeof PACES;

/** Starts a drain. */
function DrainForm({ id }: { readonly id: string }) {
  const [pace, setPace] = useState<Pace>('within');
  const [minutes, setMinutes] = useState(60);
  const [withSystemJobs, setWithSystemJobs] = useState(true);
  const drain = async (): Promise<string> => {
    const Deadline = { within: minutes * MINUTE_NS, calm: 0, now: -1 }[pace];
    const DrainSpec = { Deadline, IgnoreSystemJobs: !withSystemJobs };
    await client.put('/v1/node/{id}/drain', { id }, { DrainSpec, Meta: { message: 'web console' } });
    return 'Draining.';
  };
  const end = {
    within: ` Any that remain after ${minutes} minutes will be stopped.`,
    calm: ' Each follows the migrate settings of its job.',
    now: ' All of them stop immediately, regardless of their migrate settings.',
  }[pace];
  return (
    <>
      <label>
        Drain{' '}
        <select value={pace} onChange={({ currentTarget }) => setPace(currentTarget.value as Pace)}>
          {Object.entries(PACES).map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </label>
      {pace === 'within' ? (
        <label>
          <input
            type="number"
            min={1}
            value={Number.isNaN(minutes) ? '' : minutes}
            onInput={({ currentTarget }) => setMinutes(currentTarget.valueAsNumber)}
          />{' '}
          minutes
        </label>
      ) : null}
      <label>
        <input
          type="checkbox"
          checked={withSystemJobs}
          onChange={({ currentTarget }) => setWithSystemJobs(currentTarget.checked)}
        />{' '}
        Include system jobs
      </label>
      <Action
        run={drain}
        isDisabled={pace === 'within' && !(minutes > 0)}
        consequence={`All allocations${withSystemJobs ? '' : ', except those of system jobs,'} will migrate to other nodes.${end}`}
      >
        Drain
      </Action>
    </>
  );
}

/** Controls for a node's eligibility and drain. */
export function SchedulingControls({ node }: { readonly node: NodeObject }) {
  const { ID: id, DrainStrategy, SchedulingEligibility } = node;
  const isEligible = SchedulingEligibility === 'eligible';
  const cancel = (MarkEligible: boolean) => async (): Promise<string> => {
    await client.put('/v1/node/{id}/drain', { id }, { DrainSpec: null, MarkEligible });
    return 'Canceled.';
  };
  const change = async (): Promise<undefined> => {
    await client.put('/v1/node/{id}/eligibility', { id }, { Eligibility: isEligible ? 'ineligible' : 'eligible' });
    return undefined;
  };
  if (DrainStrategy !== null) {
    // Without a deadline, this is Go's zero time.
    const deadline = Date.parse(DrainStrategy.ForceDeadline);
    return (
      <p>
        The node is being drained.{' '}
        {deadline > 0 ? (
          <>
            Remaining allocations will be stopped <Moment at={deadline} />.{' '}
          </>
        ) : null}
        <Action needs={`PUT /v1/node/${id}/drain`} run={cancel(true)}>
          Cancel the drain
        </Action>{' '}
        <Action needs={`PUT /v1/node/${id}/drain`} run={cancel(false)}>
          Cancel and stay ineligible
        </Action>
      </p>
    );
  }
  return (
    <form class="filters" onSubmit={(event) => event.preventDefault()}>
      <Action needs={`PUT /v1/node/${id}/eligibility`} run={change}>
        {isEligible ? 'Mark ineligible' : 'Mark eligible'}
      </Action>
      <IfAllowed needs={`PUT /v1/node/${id}/drain`}>
        <DrainForm id={id} />
      </IfAllowed>
    </form>
  );
}
