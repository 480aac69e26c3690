import { describe, expect, jest, test } from '@jest/globals';
import { EventEmitter } from 'node:events';
import { constants, type ClientHttp2Stream } from 'node:http2';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SimClock } from '../simulation/sim-clock.js';
import type { GrpcError } from './grpc-error.js';
import { GrpcCall } from './grpc-call.js';

/** A stream that records how it was reset. */
class FakeStream extends EventEmitter {
  closed = false;
  destroyed = false;
  resetCode: number | undefined;

  close(code: number): void {
    this.closed = true;
    this.resetCode = code;
  }
}

function calling(clock = new SimClock()) {
  const stream = new FakeStream();
  const errors: (GrpcError | undefined)[] = [];
  const handlers = { onMessage: () => undefined, onEnd: (error: GrpcError | undefined) => void errors.push(error) };
  const deps = { clock, handlers };
  const call = new GrpcCall(stream as unknown as ClientHttp2Stream, { idleTimeoutMs: 1_000 }, deps);
  return { call, stream, errors };
}

test('a call whose timeout passes while the process is busy still gets the reply that has arrived', async () => {
  const clock = new SimClock();
  const { call, stream, errors } = calling(clock);
  call.setIdleTimeout(500);
  jest.spyOn(clock, 'monotonic').mockReturnValue(550);
  const realTime = jest.spyOn(performance, 'now').mockReturnValue(performance.now() + 550);
  await clock.advance(500).finally(() => realTime.mockRestore());
  stream.emit('trailers', { 'grpc-status': '0' });
  expect(errors).toEqual([undefined]);
});

describe('a call that the server has ended', () => {
  test("does not reset its stream while the server's data is being received", async () => {
    const { stream, errors } = calling();
    stream.emit('trailers', { 'grpc-status': '0' });
    expect(errors).toEqual([undefined]);
    expect(stream.resetCode).toBeUndefined();
    await nextTurn();
    expect(stream.resetCode).toBe(constants.NGHTTP2_CANCEL);
  });

  test('does not reset a stream that has ended by itself', async () => {
    const { stream } = calling();
    stream.emit('trailers', { 'grpc-status': '0' });
    stream.closed = true;
    await nextTurn();
    expect(stream.resetCode).toBeUndefined();
  });
});
