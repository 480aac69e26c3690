import type { StoredService } from '@steppe/domain';
import { SERVICE_REGISTRATION_WIRE } from '@steppe/domain';
import { SERVICE_INSTANCES } from '@steppe/state';
import type { EventSource } from './event-source.js';
import type { StateEvent } from './state-event.js';
import { writtenRows } from './written-rows.js';

/** The events of services: one for each instance that comes, changes or goes. */
export const SERVICE_EVENTS: EventSource = {
  table: SERVICE_INSTANCES.name,
  written: (commit) =>
    writtenRows(SERVICE_INSTANCES, commit).map(({ row }) =>
      eventOf(row, { index: commit.index, isGone: row.isDeleted }),
    ),
  deleted: ({ key }, index, before) => {
    const row = before.get(SERVICE_INSTANCES, key);
    return row === undefined || row.isDeleted ? undefined : eventOf(row, { index, isGone: true });
  },
};

const eventOf = (
  row: StoredService,
  { index, isGone }: { readonly index: number; readonly isGone: boolean },
): StateEvent => ({
  Topic: 'Service',
  Type: isGone ? 'ServiceDeregistration' : 'ServiceRegistration',
  Key: row.id,
  Namespace: row.namespace,
  FilterKeys: [row.jobId, row.serviceName],
  Index: index,
  Payload: { Service: SERVICE_REGISTRATION_WIRE.encode(row) },
});
