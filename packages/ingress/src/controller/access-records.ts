// Decodes Traefik's access log from the Protocol Buffers messages of OpenTelemetry's logs service.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { MessageCodec, type Field } from '@steppe/runtime/grpc/internal';
import * as v from 'valibot';

/** A request that the proxy has answered. Its texts are limited in length, and are printable ASCII without spaces. */
export interface RequestLine {
  /** When the response ended, in Unix milliseconds. */
  readonly TimeMs: number;
  readonly Method: string;
  readonly Host: string;
  readonly Path: string;
  readonly Status: number;
  readonly DurationMs: number;
}

export interface AccessRecord {
  readonly router: string;
  readonly line: RequestLine;
}

type Value = Readonly<{ text: string }>;
type LogRecord = Readonly<{ observedNs: bigint; body: Value | undefined }>;
type List<T> = Readonly<{ all: readonly T[] }>;

const MAX_LENGTHS = { method: 20, host: 100, path: 200 } as const;
const CUT = '...';

const nested = (number: number, codec: object): Field => ({ number, kind: () => codec as MessageCodec<never> });
const listOf = <T extends object>(number: number, codec: MessageCodec<T>): MessageCodec<List<T>> =>
  new MessageCodec<List<T>>({ all: { ...nested(number, codec), repeated: true } });

const TEXT = v.optional(v.string(), '');
const BODY = v.object({
  RouterName: TEXT,
  RequestMethod: TEXT,
  RequestHost: TEXT,
  RequestPath: TEXT,
  DownstreamStatus: v.number(),
  Duration: v.number(),
});

const RECORD = new MessageCodec<LogRecord>({
  body: nested(5, new MessageCodec<Value>({ text: { number: 1, kind: 'text' } })),
  // The field `time_unix_nano` is of no use: some releases of Traefik put the start of the request there, and others
  // its end.
  observedNs: { number: 11, kind: 'fixed64' },
});
/** An export request has a list of resources. Each has a list of scopes, and each of those a list of records. */
const EXPORT_REQUEST = listOf(1, listOf(2, listOf(2, RECORD)));

/** @throws RangeError for an invalid message */
export const decodeAccessRecords = (message: Buffer): readonly AccessRecord[] =>
  EXPORT_REQUEST.decode(message)
    .all.flatMap(({ all }) => all)
    .flatMap(({ all }) => all.map(accessRecordOf));

function accessRecordOf({ observedNs, body }: LogRecord): AccessRecord {
  const fields = tryDecodeJson(BODY, body?.text ?? '');
  if (fields === undefined) throw new RangeError('a record is not JSON with the fields of a request');
  return {
    router: fields.RouterName,
    line: {
      TimeMs: Number(observedNs / 1_000_000n),
      Method: printable(fields.RequestMethod, MAX_LENGTHS.method),
      Host: printable(fields.RequestHost, MAX_LENGTHS.host),
      Path: printable(fields.RequestPath.split('?', 1)[0] ?? '', MAX_LENGTHS.path),
      Status: fields.DownstreamStatus,
      DurationMs: Math.round(fields.Duration / 1_000) / 1_000,
    },
  };
}

/** Percent-encodes and shortens a text that a visitor has chosen, so that it is safe to print on a terminal. */
function printable(text: string, maxLength: number): string {
  // The buffer makes a copy, because a slice of a string would keep the whole string in memory.
  const bytes = Buffer.from(text.slice(0, maxLength + 1)).toString('latin1');
  const encode = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  const encoded = bytes.replaceAll(/[^!-~]/g, encode);
  return encoded.length > maxLength ? encoded.slice(0, maxLength - CUT.length) + CUT : encoded || '-';
}
