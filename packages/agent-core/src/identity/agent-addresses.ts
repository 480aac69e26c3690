import type { AgentConfig } from '@steppe/config';
import { joinHostPort, unbracketHost } from '@steppe/values/internal';

/** Addresses where other agents reach this one. */
export class AgentAddresses {
  /** Gossip address without its port. */
  readonly gossipHost: string;
  /** Advertised `host:port` of the HTTP API. */
  readonly http: string;
  readonly #rpcHost: string;
  #rpcPort: number;

  constructor(config: AgentConfig) {
    const rpc = splitHostPort(config.advertise.rpc);
    this.#rpcHost = rpc.host;
    this.#rpcPort = rpc.port;
    this.gossipHost = splitHostPort(config.advertise.serf || config.advertise.rpc).host;
    this.http = config.advertise.http;
  }

  /** Sets the port of the RPC listener if the configuration lets the system choose it. */
  rpcBound(port: number): void {
    if (this.#rpcPort === 0) this.#rpcPort = port;
  }

  get rpcPort(): number {
    return this.#rpcPort;
  }

  /** Advertised `host:port` of the RPC listener. */
  get rpc(): string {
    return joinHostPort(this.#rpcHost, this.#rpcPort);
  }

  /** The IP part of {@link AgentAddresses.rpc}. */
  get rpcHost(): string {
    return this.#rpcHost;
  }

  /** Address of this server among those that share its region's state: gossip address and RPC port. */
  get peer(): string {
    return joinHostPort(this.gossipHost, this.#rpcPort);
  }
}

/** @param text - `host:port`, IPv6 in brackets */
function splitHostPort(text: string): { readonly host: string; readonly port: number } {
  const mark = text.lastIndexOf(':');
  return { host: unbracketHost(text.slice(0, mark)), port: Number(text.slice(mark + 1)) };
}
