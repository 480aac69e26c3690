import type { JobVersionTag } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import type { JobKey } from './job-key.js';

interface Props {
  readonly of: JobKey;
  readonly version: number;
  readonly tag: JobVersionTag | null;
}

/** The tag of a version. Tagged versions are never garbage collected. */
export function VersionTag({ of: key, version, tag }: Props) {
  const [name, setName] = useState('');
  const needs = `NsOpAnyOf ${key.namespace} submit-job tag-job-version` as const;
  if (tag !== null) {
    return (
      <>
        <strong>{tag.Name}</strong> {tag.Description}{' '}
        <Action
          needs={needs}
          run={async () => {
            await client.delete('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: tag.Name });
            return undefined;
          }}
        >
          Remove the tag
        </Action>
      </>
    );
  }
  return (
    <IfAllowed needs={needs}>
      <details>
        <summary>Tag</summary>
        <form class="filters" onSubmit={(event) => event.preventDefault()}>
          <label>
            Name <input value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
          </label>
          <Action
            isDisabled={name === ''}
            run={async () => {
              await client.put('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: name }, { Version: version });
              return undefined;
            }}
          >
            Save
          </Action>
        </form>
      </details>
    </IfAllowed>
  );
}
