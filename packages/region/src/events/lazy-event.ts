import type { StateEvent } from './state-event.js';

/** An event whose payload is built each time it is read: most events have no reader, and the others are encoded once. */
export const lazyEvent = <Topic extends string>(
  { Topic, Type, Key, Namespace, FilterKeys, Index }: Omit<StateEvent<Topic>, 'Payload'>,
  payload: () => object,
): StateEvent<Topic> => ({
  FilterKeys,
  Index,
  Key,
  Namespace,
  get Payload() {
    return payload();
  },
  Topic,
  Type,
});
