import type { ApiRequest, ApiResponse, ConnectionFailed, Transport } from '@steppe/api';

/** How a request ended, as `NodeTransport` publishes it. An open WebSocket has neither a response nor a failure. */
export interface Exchange {
  readonly transport: Transport;
  readonly request: ApiRequest;
  readonly response?: ApiResponse;
  readonly failure?: ConnectionFailed;
}

/** The texts with which agents refuse a token. */
export const DENIED = /Permission denied|ACL token (?:expired|not found)|signed token|workload identity/;
