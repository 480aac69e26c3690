/** Metrics of event subscribers, with the label `subscriber`. */
export const SUBSCRIBER_METRICS = {
  delivered: 'event_subscriber.delivered',
  failures: 'event_subscriber.failures',
  gaps: 'event_subscriber.gaps',
  /** Indexes between the subscriber's position and the state. */
  lag: 'event_subscriber.lag',
} as const;
