/** Every metric this package emits. */
export const HTTP_METRICS = {
  /** Sample: seconds from the arrival of a request to its last byte; label `route`. */
  httpRequest: 'http.request_seconds',
  /** Counter: connections refused because of the limit per address. */
  httpRefused: 'http.connections_refused',
  /** Counter: requests refused because the server is overloaded; label `kind`. */
  requestsRefused: 'http.requests_refused',
  /** Counter: the same refusals by sender; label `refused_caller`. */
  callersRefused: 'http.requests_refused_by_caller',
  /** Gauge: open HTTP connections. */
  httpConnections: 'nomad.agent.http.connections',
} as const;
