import { SERVICE_REGISTRATION_WIRE, type StoredService } from '@steppe/domain/internal';
import { SERVICE_INSTANCES } from '@steppe/state/internal';
import type { EventSource } from './event-source.js';
import { lazyEvent } from './lazy-event.js';
import type { EventTopic, StateEvent } from './state-event.js';
import { writtenRows } from './written-rows.js';

/** The events of services: one for each instance that is registered, updated or deregistered. */
export const SERVICE_EVENTS: EventSource<EventTopic> = {
  table: SERVICE_INSTANCES.name,
  written: (commit) =>
    writtenRows(SERVICE_INSTANCES, commit).map(({ row }) =>
      eventOf(row, { index: commit.index, isDeregistered: row.isDeleted }),
    ),
  deleted: ({ key }, index, before) => {
    const row = before.get(SERVICE_INSTANCES, key);
    return row === undefined || row.isDeleted ? undefined : eventOf(row, { index, isDeregistered: true });
  },
};

const eventOf = (
  row: StoredService,
  { index, isDeregistered }: { readonly index: number; readonly isDeregistered: boolean },
): StateEvent =>
  lazyEvent(
    {
      Topic: 'Service',
      Type: isDeregistered ? 'ServiceDeregistration' : 'ServiceRegistration',
      Key: row.id,
      Namespace: row.namespace,
      FilterKeys: [row.jobId, row.serviceName],
      Index: index,
    },
    () => ({ Service: SERVICE_REGISTRATION_WIRE.encode(row) }),
  );
