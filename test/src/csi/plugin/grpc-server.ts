import { METHODS, STATUS_CODES, type Method } from '@steppe/csi/internal';
import { frame, FrameReader } from '@steppe/runtime/grpc/internal';
import { errorMessage } from '@steppe/values';
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { refuse, Refusal } from './service.js';

type Respond = (method: Method, request: Buffer) => Buffer | Promise<Buffer>;

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' };

/** A server for the methods of CSI. A call continues if its caller disconnects, as it does in a storage system. */
export function createGrpcServer(respond: Respond): Http2Server {
  return createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    const reader = new FrameReader();
    stream.on('error', () => undefined);
    stream.on('data', (chunk: Buffer) => {
      for (const request of reader.push(chunk)) void reply(stream, () => respond(methodAt(headers[':path']), request));
    });
  });
}

const methodAt = (path: string | undefined): Method =>
  (Object.keys(METHODS) as Method[]).find((name) => path === `/${METHODS[name].service}/${name}`) ??
  refuse('UNIMPLEMENTED', `no method ${path}`);

async function reply(stream: ServerHttp2Stream, work: () => Buffer | Promise<Buffer>): Promise<void> {
  try {
    const message = await work();
    stream.respond(HEADERS, { waitForTrailers: true });
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
    stream.end(frame(message));
  } catch (error) {
    if (stream.closed || stream.destroyed) return;
    const status = STATUS_CODES.indexOf(error instanceof Refusal ? error.code : 'INTERNAL');
    stream.respond(
      { ...HEADERS, 'grpc-status': status, 'grpc-message': encodeURIComponent(errorMessage(error)) },
      { endStream: true },
    );
  }
}
