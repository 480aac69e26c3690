import * as v from 'valibot';

/** The limits are separate, so that a busy topic does not push out the others. */
export const MAX_EVENTS_PER_TOPIC = 300;
export const TOPICS = ['Job', 'Node', 'Server'] as const;

const RECENT_EVENT = v.object({
  /** An event with the same key and a higher index replaces this one. */
  key: v.string(),
  index: v.number(),
  timeMs: v.number(),
  topic: v.picklist(TOPICS),
  namespace: v.string(),
  id: v.string(),
  name: v.string(),
  level: v.picklist(['info', 'success', 'warning', 'error']),
  message: v.string(),
});
/** A line of a region's history. It is stored unencrypted, so it has nothing of a job's specification. */
export type RecentEvent = Readonly<v.InferOutput<typeof RECENT_EVENT>>;

/** The format of the file, and of the exchange between servers. */
export const RECENT_EVENT_LIST = v.array(RECENT_EVENT);

/** Only the server itself knows that it was stopped. The others see a failure. */
export const SERVER_MESSAGES = { stopped: 'Server was stopped', failed: 'Server failed' } as const;
