import type { JobKey, ScalingEvent } from '@steppe/domain';
import type { StateReader, StateTransaction } from '@steppe/state';
import { jobKey, SCALING_EVENTS, scalingEventsKey } from '@steppe/state/internal';

/** Maximum number of events per group, as in Nomad. */
const KEPT_EVENTS = 20;

/** Scaling events of a group, the newest first. */
export function scalingEvents(reader: StateReader, job: JobKey, group: string): readonly ScalingEvent[] {
  const row = reader.get(SCALING_EVENTS, scalingEventsKey(job, group));
  if (row === undefined) return [];
  return row.events.map((event) => (event.createIndex === 0 ? { ...event, createIndex: row.modifyIndex } : event));
}

/** Adds a scaling event to a group. */
export function putScalingEvent(
  tx: StateTransaction,
  { namespace, id }: JobKey,
  group: string,
  event: Omit<ScalingEvent, 'createIndex'>,
): void {
  const job = { namespace, id };
  const events = [{ ...event, createIndex: 0 }, ...scalingEvents(tx, job, group)].slice(0, KEPT_EVENTS);
  tx.put(SCALING_EVENTS, { ...job, group, events });
}

/** Keys of the rows with a job's scaling events. */
export const scalingEventKeys = (reader: StateReader, job: JobKey): readonly string[] =>
  Array.from(reader.find(SCALING_EVENTS, 'job', jobKey(job)), ({ group }) => scalingEventsKey(job, group));

/** Deletes all scaling events of a job. */
export function deleteScalingEvents(tx: StateTransaction, job: JobKey): void {
  for (const key of scalingEventKeys(tx, job)) tx.delete(SCALING_EVENTS, key);
}
