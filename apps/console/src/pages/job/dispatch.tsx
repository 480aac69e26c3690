import type { Job, ParameterizedJobConfig } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import type { JobKey } from './job-key.js';
import { pathOf } from './job-key.js';

interface DispatchProps {
  readonly of: JobKey;
  readonly config: ParameterizedJobConfig;
  /** Its metadata are the defaults of dispatched jobs. */
  readonly job: Pick<Job, 'Meta' | 'Stop'>;
}

/** Encodes a string as base64. */
const base64Of = (text: string): string =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCodePoint(byte)).join(''));

/** Dispatches a parameterized job, with a field for each of its parameters. */
export function Dispatch({ of: key, config, job }: DispatchProps) {
  const [payload, setPayload] = useState('');
  const [values, setValues] = useState<Readonly<Record<string, string>>>({});
  const required = config.MetaRequired ?? [];
  const dispatch = async (): Promise<string> => {
    const Meta = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
    const { DispatchedJobID } = await client.put('/v1/job/{id}/dispatch', key, { Payload: base64Of(payload), Meta });
    return `Launched ${DispatchedJobID}.`;
  };
  const isMissing = required.some((name) => !values[name]) || (config.Payload === 'required' && payload === '');
  return (
    <form class="stacked" onSubmit={(event) => event.preventDefault()}>
      {[...required, ...(config.MetaOptional ?? [])].map((name, index) => (
        <label key={name}>
          {index < required.length ? name : `${name} (optional)`}
          <input
            autocomplete="off"
            placeholder={job.Meta?.[name]}
            value={values[name] ?? ''}
            onInput={({ currentTarget }) => setValues({ ...values, [name]: currentTarget.value })}
          />
        </label>
      ))}
      {config.Payload === 'forbidden' ? null : (
        <label>
          {config.Payload === 'required' ? 'Payload' : 'Payload (optional)'}
          <textarea rows={3} value={payload} onInput={({ currentTarget }) => setPayload(currentTarget.value)} />
        </label>
      )}
      <Action needs={`PUT ${pathOf(key, '/dispatch')}`} run={dispatch} isDisabled={isMissing || job.Stop}>
        Dispatch
      </Action>
    </form>
  );
}
