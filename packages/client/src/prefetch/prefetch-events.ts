import type { UntimedEvent } from '../task-events.js';

/** Errors come from registries. */
const MAX_REASON_LENGTH = 512;

/** The type is not `Driver`, which would tell handovers that the directories of the allocation have been set up. */
const event = (text: string, details: Readonly<Record<string, string>> = {}): UntimedEvent => ({
  type: 'Image Prefetch',
  message: text,
  displayMessage: text,
  details,
});

/** Task events of a deferred stop. Nomad has none, because it stops at once. */
export const PREFETCH_EVENTS = {
  deferring: (nextId: string) =>
    event(`Running until the images of replacement ${nextId.slice(0, 8)} have been pulled`, { next_alloc: nextId }),
  pulling: (previousId: string) =>
    event(`Pulling images while previous allocation ${previousId.slice(0, 8)} keeps running`, {
      previous_alloc: previousId,
    }),
  progress: (text: string) => event(text),
  gaveUp: (reason: string) => event(`No longer waiting for images: ${reason.slice(0, MAX_REASON_LENGTH)}`),
} as const;
