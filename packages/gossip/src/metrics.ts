/** Every metric this package emits. */
export const GOSSIP_METRICS = {
  /** Counter: dropped incoming datagrams. */
  datagramsDropped: 'memberlist.udp.dropped',
  /** Counter: incoming streams that were closed. */
  streamsClosed: 'memberlist.tcp.closed',
  /** Counters: joins, departures, failures and updates of members, as reported by the failure detector. */
  memberJoin: 'serf.member.join',
  memberLeave: 'serf.member.left',
  memberFailed: 'serf.member.failed',
  memberUpdate: 'serf.member.update',
  /** Counter: members that returned shortly after they had failed. */
  memberFlap: 'serf.member.flap',
  /** Counter: new user events. */
  userEvents: 'serf.events',
  /** Counter: new queries. */
  queries: 'serf.queries',
  /** Counter: acks and responses to this node's queries. */
  queryAcks: 'serf.query_acks',
  queryResponses: 'serf.query_responses',
  /** Counter: refused messages and states of peers; label `reason`. */
  messagesRefused: 'serf.messages_refused',
  /** Sample: length of a broadcast queue, measured every check interval. */
  intentQueue: 'serf.queue.Intent',
  eventQueue: 'serf.queue.Event',
  queryQueue: 'serf.queue.Query',
  /** Sample: adjustment of this node's network coordinate. */
  coordinateAdjustmentMs: 'serf.coordinate.adjustment-ms',
  /** Counter: unusable coordinates of peers. */
  coordinateRejected: 'serf.coordinate.rejected',
  /** Counter: lines appended to the snapshot, and how often it was rewritten. */
  snapshotLines: 'serf.snapshot.lines',
  snapshotCompactions: 'serf.snapshot.compactions',
  /** Counter: broadcasts that changed a node's entry. */
  alive: 'memberlist.msg.alive',
  suspect: 'memberlist.msg.suspect',
  dead: 'memberlist.msg.dead',
  /** Counter: refutations of wrong claims about this node. */
  refutations: 'memberlist.refutations',
  /** Counter: claims about this node that cannot be refuted because there is no higher incarnation. */
  refutationImpossible: 'memberlist.refutation_impossible',
  /** Counter: nodes that claimed an existing name from another address. */
  conflicts: 'memberlist.conflicts',
  /** Counter: refused announcements of nodes; label `reason`. */
  aliveRefused: 'memberlist.alive_refused',
  /** Counter: bytes sent in datagrams and streams. */
  udpSent: 'memberlist.udp.sent',
  udpReceived: 'memberlist.udp.received',
  tcpSent: 'memberlist.tcp.sent',
  /** Counter: outgoing and incoming streams. */
  tcpConnect: 'memberlist.tcp.connect',
  tcpAccept: 'memberlist.tcp.accept',
  /** Sample: milliseconds from a ping to its ack or to the verdict, and duration of a push/pull. */
  probe: 'memberlist.probeNode',
  pushPull: 'memberlist.pushPullNode',
  /** Counter: probes that took longer because of this node's health score. */
  degradedProbe: 'memberlist.degraded.probe',
  /** Gauge: health score of this node; 0 is healthy. */
  healthScore: 'memberlist.health.score',
  /** Counter: probes answered over TCP but not over UDP. */
  answeredOverStreamOnly: 'memberlist.probe_tcp_only',
  /** Counter: refused indirect pings. */
  indirectPingsRefused: 'memberlist.indirect_pings_refused',
  /** Counter: received messages dropped because the queue was full. */
  handoffDropped: 'memberlist.handoff_dropped',
  /** Counter: push/pulls refused because too many were running, or because of their content. */
  pushPullsRefused: 'memberlist.push_pulls_refused',
  mergesRefused: 'memberlist.merges_refused',
} as const;
