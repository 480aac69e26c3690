export { EventSubscriber } from './event-subscriber.js';
export type { EventGap } from './event-subscriber.js';
export type { RegionEvent, RegionTopic } from './region-event.js';
export { TaskLogSink } from './task-log-sink.js';
export type { TaskLogGap, TaskLogLine, TaskLogSource } from './task-log-sink.js';
