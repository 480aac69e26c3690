// Reads Traefik's access log from the messages of OpenTelemetry's logs service.
import { MessageCodec, type Field } from '@steppe/runtime/grpc/internal';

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

type Value = Readonly<{ bytes: Buffer; integer: number }>;
type Attribute = Readonly<{ key: string; value: Value | undefined }>;
type LogRecord = Readonly<{ timeNs: bigint; attributes: readonly Attribute[] }>;
type List<T> = Readonly<{ all: readonly T[] }>;

const MAX_LENGTHS = { method: 20, host: 100, path: 200 } as const;
const CUT = '...';

const nested = (number: number, codec: object): Field => ({ number, kind: () => codec as MessageCodec<never> });
const listOf = <T extends object>(number: number, codec: MessageCodec<T>): MessageCodec<List<T>> =>
  new MessageCodec<List<T>>({ all: { ...nested(number, codec), repeated: true } });

const VALUE = new MessageCodec<Value>({ bytes: { number: 1, kind: 'bytes' }, integer: { number: 3, kind: 'int' } });
const ATTRIBUTE = new MessageCodec<Attribute>({ key: { number: 1, kind: 'text' }, value: nested(2, VALUE) });
const RECORD = new MessageCodec<LogRecord>({
  timeNs: { number: 1, kind: 'fixed64' },
  attributes: { ...nested(6, ATTRIBUTE), repeated: true },
});
/** Resources, each with scopes, each with records. */
const EXPORT_REQUEST = listOf(1, listOf(2, listOf(2, RECORD)));

/** @throws RangeError for an invalid message */
export const decodeAccessRecords = (message: Buffer): readonly AccessRecord[] =>
  EXPORT_REQUEST.decode(message)
    .all.flatMap(({ all }) => all)
    .flatMap(({ all }) => all.map(accessRecordOf));

function accessRecordOf({ timeNs, attributes }: LogRecord): AccessRecord {
  const valueOf = (name: string): Value | undefined => attributes.find(({ key }) => key === name)?.value;
  // Only the beginning is decoded, because a slice of a string would keep all of it in memory.
  const textOf = (name: string, length: number): string => valueOf(name)?.bytes.toString('latin1', 0, length + 1) ?? '';
  const target = valueOf('RequestPath')?.bytes;
  const pathLength = target?.includes('?') === true ? target.indexOf('?') : Infinity;
  return {
    router: textOf('RouterName', MAX_LENGTHS.host),
    line: {
      TimeMs: Number(timeNs / 1_000_000n),
      Method: printable(textOf('RequestMethod', MAX_LENGTHS.method), MAX_LENGTHS.method),
      Host: printable(textOf('RequestHost', MAX_LENGTHS.host), MAX_LENGTHS.host),
      Path: printable(textOf('RequestPath', Math.min(pathLength - 1, MAX_LENGTHS.path)), MAX_LENGTHS.path),
      Status: valueOf('DownstreamStatus')?.integer ?? 0,
      DurationMs: Math.round((valueOf('Duration')?.integer ?? 0) / 1_000) / 1_000,
    },
  };
}

function printable(text: string, maxLength: number): string {
  const encode = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  const encoded = text.replaceAll(/[^!-~]/g, encode);
  return encoded.length > maxLength ? encoded.slice(0, maxLength - CUT.length) + CUT : encoded || '-';
}
