import { SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type GossipErrorDetail =
  /** The gossip address cannot be bound. Message: `listen tcp <address>: …` or `listen udp <address>: …`. */
  | { readonly code: 'GOSSIP_LISTEN_FAILED'; readonly address: string }
  /**
   * A peer is unreachable. Message: `dial tcp <address>: …`, such as `connect: connection refused` or `i/o timeout`.
   */
  | { readonly code: 'GOSSIP_DIAL_FAILED'; readonly address: string }
  /** None of the addresses could be joined. The message lists the causes. */
  | { readonly code: 'GOSSIP_JOIN_FAILED' }
  /** The pool knows this member's name at another `address`. If that member has failed, the name becomes free later. */
  | { readonly code: 'GOSSIP_NAME_TAKEN'; readonly member: string; readonly address: string; readonly isAlive: boolean }
  /** Events were lost, and the member has no listener for such reports. */
  | { readonly code: 'GOSSIP_EVENTS_LOST' }
  /** A key operation failed on some members. Message: `<n>/<total> nodes reported failure`. */
  | { readonly code: 'KEYRING_OPERATION_FAILED'; readonly failed: number; readonly total: number }
  /** The guard of the keyring refuses to give up a key. Message: its reason. */
  | { readonly code: 'KEYRING_KEY_NEEDED' }
  /** A key is not valid base64. */
  | { readonly code: 'KEYRING_KEY_INVALID' }
  /** The tags do not fit into the node metadata. Message: `Encoded length of tags exceeds limit of 512 bytes`. */
  | { readonly code: 'GOSSIP_TAGS_TOO_LARGE'; readonly bytes: number }
  /** The keyring file does not contain a list of keys. The message names the file. */
  | { readonly code: 'KEYRING_FILE_INVALID'; readonly file: string }
  /** The pool was used before it was started or after it was stopped. */
  | { readonly code: 'SERF_NOT_RUNNING' }
  /** An outgoing message is larger than peers accept. The message states both sizes. */
  | { readonly code: 'USER_EVENT_TOO_LARGE'; readonly bytes: number; readonly limit: number }
  | { readonly code: 'QUERY_TOO_LARGE'; readonly bytes: number; readonly limit: number }
  | { readonly code: 'QUERY_RESPONSE_TOO_LARGE'; readonly bytes: number; readonly limit: number }
  /** A query was answered after its deadline or more than once. */
  | { readonly code: 'QUERY_RESPONSE_REFUSED'; readonly reason: 'late' | 'answered' }
  /** This node has reached its limit of open queries. */
  | { readonly code: 'TOO_MANY_QUERIES'; readonly limit: number }
  /** Only failed and left members can be pruned. */
  | { readonly code: 'MEMBER_NOT_PRUNABLE'; readonly member: string; readonly status: string }
  /**
   * A key rotation stopped before it could do harm. `phase` says where, `missing` lists the members that would have
   * been cut off.
   */
  | { readonly code: 'KEY_ROTATION_STOPPED'; readonly phase: string; readonly missing: readonly string[] }
  /** A memberlist was used before it was started or after it was stopped. */
  | { readonly code: 'MEMBERLIST_NOT_RUNNING' }
  /** A stream could not be opened, broke, or returned no usable reply. The message ends with the address. */
  | { readonly code: 'GOSSIP_STREAM_FAILED'; readonly address: string }
  /** The state of a peer was refused during a join. Message: the reason, such as `member 'x' is not a server`. */
  | { readonly code: 'GOSSIP_MERGE_REFUSED'; readonly reason: string }
  /** A broadcast was not sent often enough before the timeout. It stays queued. */
  | { readonly code: 'GOSSIP_BROADCAST_TIMEOUT' }
  /** The delegate returned more metadata than a node may announce. */
  | { readonly code: 'GOSSIP_META_TOO_LARGE'; readonly bytes: number };

export type GossipError = SteppeError<GossipErrorDetail>;

export function gossipError(detail: GossipErrorDetail, message: string, cause?: unknown): GossipError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
