/**
 * A gRPC client and a protobuf codec. Not a public API. A separate entry, because it loads `node:http2`.
 * @packageDocumentation
 */
export type { GrpcCall } from './grpc-call.js';
export { GrpcConnection } from './grpc-connection.js';
export { GrpcError, GrpcStatus, unavailable } from './grpc-error.js';
export { frame, FrameReader } from './message-frames.js';
export { MessageCodec, type Field } from './protobuf.js';
