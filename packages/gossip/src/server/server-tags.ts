/** Input for a server's tags. */
export interface ServerTagsInput {
  readonly id: string;
  readonly region: string;
  readonly datacenter: string;
  /** Must be a valid version; otherwise other servers ignore this one. */
  readonly build: string;
  /** IP address at which clients reach the RPC listener. */
  readonly rpcAddress: string;
  readonly rpcPort: number;
  /** `server.bootstrap_expect`; 0 if not set. */
  readonly bootstrapExpect: number;
  /** Where the etcd members of other servers connect; absent if the server runs none. */
  readonly etcdPort?: number;
  /** `host:port` of the HTTP API; absent unless it uses TLS. */
  readonly httpsAddress?: string;
}

/** Creates the gossip tags of a Nomad server, `etcd_port` and `https_addr`. */
export function serverTags(input: ServerTagsInput): Readonly<Record<string, string>> {
  const { id, region, datacenter, build, rpcAddress, rpcPort, bootstrapExpect, etcdPort, httpsAddress } = input;
  return {
    build,
    dc: datacenter,
    id,
    port: `${rpcPort}`,
    raft_vsn: '3',
    region,
    revision: '',
    role: 'nomad',
    rpc_addr: rpcAddress,
    vsn: '1',
    ...(bootstrapExpect === 1 ? { bootstrap: '1' } : {}),
    ...(bootstrapExpect === 0 ? {} : { expect: `${bootstrapExpect}` }),
    ...(etcdPort === undefined ? {} : { etcd_port: `${etcdPort}` }),
    ...(httpsAddress === undefined ? {} : { https_addr: httpsAddress }),
  };
}
