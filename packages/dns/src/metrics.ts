/** All metrics of this package. */
export const DNS_METRICS = {
  /** Counter: queries that the agent has answered itself; label `rcode`, such as `NXDOMAIN`. */
  answered: 'dns.answered',
  /** Counter: queries of tasks that a recursor has answered. */
  forwarded: 'dns.forwarded',
  /** Counter: messages that got no reply, because they were no queries. */
  dropped: 'dns.dropped',
  /** Counter: lookups that used cached instances while the servers were unreachable. */
  stale: 'dns.stale_lookups',
  /** Gauge: services whose instances are cached and watched. */
  watched: 'dns.watched_services',
} as const;
