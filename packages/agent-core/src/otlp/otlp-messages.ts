// The messages of opentelemetry/proto/collector/logs/v1 that an exporter needs. The numbers are those of their fields.
import { PbfReader, PbfWriter } from 'pbf';

type Value = string | number | boolean;
export type Attributes = Readonly<Record<string, Value>>;

export interface OtlpRecord {
  /** When it happened, if that is known. Unix nanoseconds. */
  readonly timeNs?: bigint;
  readonly observedNs: bigint;
  readonly severity?: { readonly number: number; readonly text: string };
  readonly body: string;
  readonly attributes: Attributes;
}

/** The records of one task, or of the agent. */
export interface ResourceLogs {
  readonly resource: Attributes;
  readonly records: readonly OtlpRecord[];
}

const FIXED_64 = 1;
const SCOPE = 'steppe';

/** Encodes an `ExportLogsServiceRequest`. */
export function encodeRequest(resources: readonly ResourceLogs[]): Uint8Array {
  const out = new PbfWriter();
  for (const each of resources) out.writeMessage(1, writeResourceLogs, each);
  return out.finish();
}

/** The `partial_success` of an `ExportLogsServiceResponse`. Any other body counts as a full success. */
export function decodePartialSuccess(body: Uint8Array): { readonly rejected: number; readonly message: string } {
  const result = { rejected: 0, message: '' };
  const readField = (field: number, _: unknown, input: PbfReader): void => {
    if (field === 1) result.rejected = Math.max(0, input.readVarint(true));
    else if (field === 2) result.message = input.readString();
  };
  const isValid = readFields(body, (field, input) => {
    if (field === 1) new PbfReader(input.readBytes()).readFields(readField, undefined);
  });
  return isValid ? result : { rejected: 0, message: '' };
}

/** The message of a `google.rpc.Status`; empty if it has none. */
export function decodeStatusMessage(body: Uint8Array): string {
  let message = '';
  readFields(body, (field, input) => {
    if (field === 2) message = input.readString();
  });
  return message;
}

/** @returns whether the message is well-formed */
function readFields(body: Uint8Array, read: (field: number, input: PbfReader) => void): boolean {
  try {
    new PbfReader(body).readFields((field, _, input) => read(field, input), undefined);
    return true;
  } catch {
    return false;
  }
}

function writeResourceLogs({ resource, records }: ResourceLogs, out: PbfWriter): void {
  out.writeMessage(1, (attributes) => writeAttributes(1, attributes, out), resource);
  out.writeMessage(2, writeScopeLogs, records);
}

function writeScopeLogs(records: readonly OtlpRecord[], out: PbfWriter): void {
  out.writeMessage(1, (name) => out.writeStringField(1, name), SCOPE);
  for (const record of records) out.writeMessage(2, writeRecord, record);
}

function writeRecord({ timeNs, observedNs, severity, body, attributes }: OtlpRecord, out: PbfWriter): void {
  if (timeNs !== undefined) writeTime(1, timeNs, out);
  if (severity !== undefined) {
    out.writeVarintField(2, severity.number);
    out.writeStringField(3, severity.text);
  }
  out.writeMessage(5, writeValue, body);
  writeAttributes(6, attributes, out);
  writeTime(11, observedNs, out);
}

/** In two halves, because a number cannot hold nanoseconds. */
function writeTime(field: number, ns: bigint, out: PbfWriter): void {
  out.writeTag(field, FIXED_64);
  out.writeFixed32(Number(BigInt.asUintN(32, ns)));
  out.writeFixed32(Number(ns >> 32n));
}

function writeAttributes(field: number, attributes: Attributes, out: PbfWriter): void {
  for (const entry of Object.entries(attributes)) out.writeMessage(field, writeKeyValue, entry);
}

function writeKeyValue([key, value]: readonly [string, Value], out: PbfWriter): void {
  out.writeStringField(1, key);
  out.writeMessage(2, writeValue, value);
}

function writeValue(value: Value, out: PbfWriter): void {
  if (typeof value === 'string') out.writeStringField(1, value);
  else if (typeof value === 'boolean') out.writeBooleanField(2, value);
  else if (Number.isSafeInteger(value)) out.writeVarintField(3, value);
  else out.writeDoubleField(4, value);
}
