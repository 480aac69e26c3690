import type { ServiceCheck } from '@steppe/domain/internal';
import { onAbort, sharedLookup } from '@steppe/runtime/internal';
import { clientTls, withTrustProblems } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { failed, succeeded, type CheckOutcome, type CheckTarget } from './check-outcome.js';

const STATUSES = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'] as const;
/** Replies of the health protocol have a few bytes. */
const MAX_REPLY = 1_024;

/** Asks a server for its health with the standard protocol `grpc.health.v1.Health`. */
export const runGrpcCheck = (check: ServiceCheck, target: CheckTarget): Promise<CheckOutcome> =>
  ask(check, target).catch((error: unknown) => failed(`nomad: ${errorMessage(error)}`));

function ask(check: ServiceCheck, { host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  const scheme = check.grpcUseTls ? 'https' : 'http';
  const authority = joinHostPort(host, port);
  let unsubscribe: (() => void) | undefined;
  return new Promise<CheckOutcome>((resolve) => {
    const session = connect(`${scheme}://${authority}`, {
      lookup: sharedLookup,
      ...(check.grpcUseTls && clientTls({ verify: !check.tlsSkipVerify })),
      ...(check.tlsServerName === '' ? {} : { servername: check.tlsServerName }),
    });
    const end = (outcome: CheckOutcome): void => {
      session.destroy();
      resolve(outcome);
    };
    const fail = (error: unknown): void =>
      end(failed(`nomad: ${signal.aborted ? `connection to ${authority} timed out` : errorMessage(error)}`));
    session.on('error', (error: Error) => fail(withTrustProblems(error)));
    const stream = session.request({
      ':method': 'POST',
      ':path': '/grpc.health.v1.Health/Check',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    let reply = Buffer.alloc(0);
    let reason = '';
    const noteStatus = (headers: IncomingHttpHeaders): void => {
      const status = headerText(headers['grpc-status']);
      if (status !== '' && status !== '0') reason = headerText(headers['grpc-message']) || `status ${status}`;
    };
    stream.on('response', noteStatus);
    stream.on('trailers', noteStatus);
    // A failed connection cancels the stream, with the reason as its cause.
    stream.on('error', (error: Error) => fail(withTrustProblems((error.cause as Error | undefined) ?? error)));
    stream.on('data', (chunk: Buffer) => {
      reply = Buffer.concat([reply, chunk]);
      if (reply.length > MAX_REPLY) fail(new Error('the reply is too long'));
    });
    stream.on('end', () => {
      const status = STATUSES[servingStatus(reply)];
      const isServing = reason === '' && status === 'SERVING';
      end(isServing ? succeeded('nomad: grpc ok') : failed(`nomad: ${reason || `service is ${status ?? 'UNKNOWN'}`}`));
    });
    stream.end(requestFor(check.grpcService));
    unsubscribe = onAbort(signal, fail);
  }).finally(() => unsubscribe?.());
}

const headerText = (value: string | readonly string[] | undefined): string => [value ?? ''].flat().join();

/** A length-prefixed protobuf message with a string in field 1. */
function requestFor(service: string): Buffer {
  const name = Buffer.from(service);
  const field =
    name.length === 0 ? Buffer.alloc(0) : Buffer.concat([Buffer.from([0x0a, ...varint(name.length)]), name]);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(field.length, 1);
  return Buffer.concat([head, field]);
}

function varint(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

/** The number in field 1 of a reply; 0 if it is missing. */
const servingStatus = (reply: Buffer): number => (reply[5] === 0x08 ? (reply[6] ?? 0) : 0);
