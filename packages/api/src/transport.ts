/** A request to an agent, complete except for its address. */
export interface ApiRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: RequestContent;
  readonly signal?: AbortSignal;
}

/** Content of a request. An iterable can only be read once. */
export type RequestContent = string | Uint8Array | AsyncIterable<Uint8Array>;

/** A response whose body has not been read yet. */
export interface ApiResponse {
  readonly status: number;
  /** A header; `null` if it is missing. */
  readonly header: (name: string) => string | null;
  readonly body: AsyncIterable<Uint8Array>;
}

/** A connection over which both sides send JSON messages. */
export interface MessageSocket<Input = object, Output = unknown> {
  /** Resolves when the message has been handed to the network. Does nothing once the socket is closed. */
  readonly send: (message: Input) => Promise<void>;
  /** Messages until the agent closes the connection. Throws with the agent's reason if it closes with an error. */
  readonly messages: () => AsyncIterable<Output>;
  readonly close: () => void;
}

/** Sends requests to one agent. */
export interface Transport {
  /** Rejects with {@link ConnectionFailed} if there is no response. */
  send(request: ApiRequest): Promise<ApiResponse>;
  /** Opens a WebSocket. Rejects with {@link ConnectionFailed}. */
  open(request: ApiRequest): Promise<MessageSocket>;
}
