import type { Job } from '@steppe/api';
import { Play } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { pathOf, type JobKey } from './job-key.js';

/** Encodes a string as base64. */
const base64Of = (text: string): string =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCodePoint(byte)).join(''));

/** Dispatches a parameterized job, from a dialog with a field for each of its parameters. */
export function Dispatch({ of: key, job }: { readonly of: JobKey; readonly job: Job }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [payload, setPayload] = useState('');
  const [values, setValues] = useState<ReadonlyMap<string, string>>(new Map());
  const config = job.ParameterizedJob;
  if (config === null) return null;
  const required = config.MetaRequired ?? [];
  const defaults = new Map(Object.entries(job.Meta ?? {}));
  const dispatch = async (): Promise<string> => {
    const Meta = Object.fromEntries([...values].filter(([, value]) => value !== ''));
    const { DispatchedJobID } = await client.put('/v1/job/{id}/dispatch', key, { Payload: base64Of(payload), Meta });
    dialog.current?.close();
    return `Dispatched ${DispatchedJobID}.`;
  };
  const isMissing = required.some((name) => !values.get(name)) || (config.Payload === 'required' && payload === '');
  return (
    <IfAllowed needs={`PUT ${pathOf(key, '/dispatch')}`}>
      <button class="primary" onClick={() => dialog.current?.showModal()}>
        <Play />
        Dispatch
      </button>
      <dialog ref={dialog} aria-label="Dispatch">
        <h2>Dispatch {job.Name}</h2>
        <form class="stacked dispatch" onSubmit={(event) => event.preventDefault()}>
          {[...required, ...(config.MetaOptional ?? [])].map((name, index) => (
            <label key={name}>
              {index < required.length ? name : `${name} (optional)`}
              <input
                autocomplete="off"
                placeholder={defaults.get(name)}
                value={values.get(name) ?? ''}
                onInput={({ currentTarget }) => setValues(new Map(values).set(name, currentTarget.value))}
              />
            </label>
          ))}
          {config.Payload === 'forbidden' ? null : (
            <label>
              {config.Payload === 'required' ? 'Payload' : 'Payload (optional)'}
              <textarea rows={4} value={payload} onInput={({ currentTarget }) => setPayload(currentTarget.value)} />
            </label>
          )}
          <div class="actions">
            <button type="button" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
            <Action kind="primary" run={dispatch} isDisabled={isMissing}>
              Dispatch
            </Action>
          </div>
        </form>
      </dialog>
    </IfAllowed>
  );
}
