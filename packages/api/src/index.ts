/**
 * Client for the HTTP API of Steppe's and Nomad's agents. Runs in browsers and Node; `@steppe/api/node` adds what only Node
 * can do.
 * @packageDocumentation
 */
export { ApiClient } from './api-client.js';
export type { ApiClientOptions, RequestOptions, SendOptions } from './api-client.js';
export { ConnectionFailed, UnexpectedResponse } from './errors.js';
export type { BodyAt, ItemAt, ParametersAt, ReplyAt, StreamAt } from './operation-types.js';
export type { Page } from './page.js';
export type { RequestParameters } from './request-path.js';
export type { ApiRequest, ApiResponse, MessageSocket, RequestContent, Transport } from './transport.js';
export type { WatchOptions } from './watch.js';
export type * from './generated/paths.js';
