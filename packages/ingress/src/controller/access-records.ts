// Reads Traefik's access log from the messages of OpenTelemetry's logs service.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { MessageCodec, type Field } from '@steppe/runtime/grpc/internal';
import * as v from 'valibot';

/** A request that the proxy has answered. Its texts are bounded, and printable ASCII without spaces. */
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
  // The other time of a record is the start of the request in some releases, and its end in others.
  observedNs: { number: 11, kind: 'fixed64' },
});
/** Resources, each with scopes, each with records. */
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

function printable(text: string, maxLength: number): string {
  // A copy, because a slice of a string would keep all of it in memory.
  const bytes = Buffer.from(text.slice(0, maxLength + 1)).toString('latin1');
  const encode = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  const encoded = bytes.replaceAll(/[^!-~]/g, encode);
  return encoded.length > maxLength ? encoded.slice(0, maxLength - CUT.length) + CUT : encoded || '-';
}
