import type { JsonSchema, Shape } from './json-schema.js';

/** A body or reply that is not one JSON value. */
export interface OtherContent {
  /** Media type, such as `application/octet-stream`. */
  readonly media: string;
  /** Form of the whole text, or of each value if the content is a stream of JSON values. */
  readonly schema?: Shape;
  /** Whether it is sent bit by bit while it is being created. */
  readonly isStream?: boolean;
}

/** A query parameter or variable part of a path. */
export interface ParameterDescription extends JsonSchema {
  readonly isRequired?: boolean;
}

/** What a route takes and returns, besides what follows from its other properties. */
export interface RouteDescription {
  /** The route's own query parameters. */
  readonly query?: Readonly<Record<string, ParameterDescription>>;
  /** Variable parts of the path that are not just text, by name; `*` for the rest of a subtree. */
  readonly path?: Readonly<Record<string, JsonSchema>>;
  /** Whether a read waits for changes if it gets an `index`. */
  readonly blocks?: boolean;
  /** Whether the reply is a list that can be filtered and read in pages. */
  readonly isPaged?: boolean;
  /** JSON body, or another kind of body. For a WebSocket, each message of the client. */
  readonly body?: Shape | OtherContent;
  /** Whether the body may be missing. */
  readonly bodyIsOptional?: boolean;
  /** JSON reply, or the other kinds that the route can return. Default: no content. */
  readonly reply?: Shape | OtherContent | readonly OtherContent[];
  /** Whether every request gets an error, such as for a feature that Steppe lacks. The document omits such routes. */
  readonly isRefused?: true;
  /** Status of the reply. Default: 200. */
  readonly status?: 204;
  /** Replies with another status that are not just a text, by status. */
  readonly otherReplies?: Readonly<Record<number, { readonly description: string; readonly reply: Shape }>>;
  /** The methods to describe, for a route that accepts `any`. Default: `GET`. */
  readonly methods?: readonly ('GET' | 'PUT' | 'POST' | 'DELETE')[];
}

export const isOtherContent = (content: Shape | OtherContent | readonly OtherContent[]): content is OtherContent =>
  'media' in content;
