import type { JsonSchema, Shape } from './json-schema.js';

/** A body or reply that is not one JSON value. */
export interface OtherContent {
  /** Media type, such as `application/octet-stream`. */
  readonly media: string;
  /** Schema of the whole body, or of each value if the content is a stream of JSON values. */
  readonly schema?: Shape;
  /** Whether the content is streamed. */
  readonly isStream?: boolean;
}

/** A query or path parameter. */
export interface ParameterDescription extends JsonSchema {
  readonly isRequired?: boolean;
}

/** What a route takes and returns, besides what follows from its other properties. */
export interface RouteDescription {
  /** The route's own query parameters. */
  readonly query?: Readonly<Record<string, ParameterDescription>>;
  /** Path parameters that are not plain strings, by name; `*` for the rest of a subtree. */
  readonly path?: Readonly<Record<string, JsonSchema>>;
  /** Whether the route supports blocking queries. */
  readonly blocks?: boolean;
  /** Whether the reply is a list that supports filtering and pagination. */
  readonly isPaged?: boolean;
  /**
   * JSON body, or another kind of body. For a WebSocket, each message of the client. A JSON body that does not match is
   * refused with 400 before the handler runs.
   */
  readonly body?: Shape | OtherContent;
  /** Whether the body may be missing. */
  readonly bodyIsOptional?: boolean;
  /** JSON reply, or the other kinds that the route can return. Default: no content. */
  readonly reply?: Shape | OtherContent | readonly OtherContent[];
  /** Whether every request gets an error, such as for a feature that Steppe lacks. The document omits such routes. */
  readonly isRefused?: true;
  /** Status of the reply. Default: 200. */
  readonly status?: 204;
  /** Other replies that are not plain text, by status. */
  readonly otherReplies?: Readonly<Record<number, { readonly description: string; readonly reply: Shape }>>;
  /** The methods to describe, for a route that accepts `any`. Default: `GET`. */
  readonly methods?: readonly ('GET' | 'PUT' | 'POST' | 'DELETE')[];
}

export const isOtherContent = (content: Shape | OtherContent | readonly OtherContent[]): content is OtherContent =>
  'media' in content;
