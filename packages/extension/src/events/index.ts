export { EventSubscriber } from './event-subscriber.js';
export type { EventGap } from './event-subscriber.js';
export type { RegionEvent, RegionTopic } from './region-event.js';
