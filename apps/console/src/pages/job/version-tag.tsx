import type { JobVersionTag } from '@steppe/api';
import { Tag } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import type { JobKey } from './job-key.js';

interface Props {
  readonly of: JobKey;
  readonly version: number;
  readonly tag: JobVersionTag | null;
}

/** Adds or removes the tag of a version. Tagged versions are never garbage collected. */
export function VersionTag({ of: key, version, tag }: Props) {
  const [name, setName] = useState<string>();
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), [name === undefined]);
  const needs = `NsOpAnyOf ${key.namespace} submit-job tag-job-version` as const;
  if (tag !== null) {
    const remove = async (): Promise<string> => {
      await client.delete('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: tag.Name });
      return 'Removed the tag.';
    };
    return (
      <Action needs={needs} run={remove}>
        Remove tag
      </Action>
    );
  }
  const save = async (): Promise<string> => {
    await client.put('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: name ?? '' }, { Version: version });
    setName(undefined);
    return `Tagged version ${version}.`;
  };
  return (
    <IfAllowed needs={needs}>
      {name === undefined ? (
        <button onClick={() => setName('')}>
          <Tag />
          Tag
        </button>
      ) : (
        <form class="actions" onSubmit={(event) => event.preventDefault()}>
          <label>
            Name <input ref={field} value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
          </label>
          <Action isDisabled={name === ''} run={save}>
            Save
          </Action>
          <button type="button" onClick={() => setName(undefined)}>
            Cancel
          </button>
        </form>
      )}
    </IfAllowed>
  );
}
