/** A server of the region, as this server knows it from gossip. */
export interface KnownServer {
  readonly id: string;
  readonly name: string;
  /** Its RPC address, for reports. */
  readonly address?: string;
  readonly status: 'alive' | 'left' | 'failed';
  /** `host:port` of the supervisor of its etcd member; absent if it runs none. */
  readonly supervisorAddress?: string;
}
