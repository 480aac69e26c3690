import { encodeVariable } from '@steppe/domain/internal';
import { VARIABLES, type VariableRow } from '@steppe/state/internal';
import { variableMetadata } from '../variables/change-variable.js';
import type { EventSource } from './event-source.js';
import { lazyEvent } from './lazy-event.js';
import type { EventTopic, StateEvent } from './state-event.js';
import { writtenRows } from './written-rows.js';

/** Events of variables, without their items. */
export const VARIABLE_EVENTS: EventSource<EventTopic> = {
  table: VARIABLES.name,
  written: (commit) =>
    writtenRows(VARIABLES, commit)
      // Re-encrypting a variable with a new key is not an update.
      .filter(({ row }) => row.valueIndex === row.modifyIndex)
      .map(({ row }) => eventOf(row, commit.index, false)),
  deleted: ({ key }, index, before) => {
    const row = before.get(VARIABLES, key);
    return row === undefined ? undefined : eventOf(row, index, true);
  },
};

function eventOf(row: VariableRow, index: number, isDeleted: boolean): StateEvent {
  // The lock is omitted, because its id is the holder's credential.
  const payload = () => ({
    Deleted: isDeleted,
    Metadata: encodeVariable({ ...variableMetadata(row), lock: undefined }),
  });
  return lazyEvent(
    {
      Topic: 'Variable',
      Type: 'VariableUpdated',
      Key: row.path,
      Namespace: row.namespace,
      FilterKeys: null,
      Index: index,
    },
    payload,
  );
}
