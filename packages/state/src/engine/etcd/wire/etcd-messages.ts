import { MessageCodec, type Field } from '@steppe/runtime/grpc/internal';

// The messages and fields of etcd's version 3 API that Steppe uses, with etcd's field numbers.
// https://etcd.io/docs/v3.4/dev-guide/api_reference_v3/

const int = (number: number): Field => ({ number, kind: 'int' });
export const int64 = (number: number): Field => ({ number, kind: 'int64' });
export const bool = (number: number): Field => ({ number, kind: 'bool' });
const bytes = (number: number): Field => ({ number, kind: 'bytes' });
export const text = (number: number): Field => ({ number, kind: 'text' });
// A function, because messages may contain messages declared further down.
export const one = (number: number, codec: () => unknown): Field => ({
  number,
  kind: codec as () => MessageCodec<never>,
});
export const many = (number: number, codec: () => unknown): Field => ({ ...one(number, codec), repeated: true });

/** Part of every reply. */
export interface ResponseHeader {
  /** Changes when etcd is recreated, also from a backup. */
  clusterId: bigint;
  /** Revision of the store when the reply was made. */
  revision: number;
}
export const ResponseHeader = new MessageCodec<ResponseHeader>({ clusterId: int64(1), revision: int(3) });

export interface KeyValue {
  key: Buffer;
  createRevision: number;
  modRevision: number;
  value: Buffer;
  /** 0 for none. */
  lease: bigint;
}
const KeyValue = new MessageCodec<KeyValue>({
  key: bytes(1),
  createRevision: int(2),
  modRevision: int(3),
  value: bytes(5),
  lease: int64(6),
});

export interface RangeRequest {
  key: string | Buffer;
  /** Exclusive; absent for a single key. */
  rangeEnd: string;
  limit: number;
  /** Revision to read at; 0 for the newest. */
  revision: number;
  keysOnly: boolean;
}
export const RangeRequest = new MessageCodec<RangeRequest>({
  key: bytes(1),
  rangeEnd: bytes(2),
  limit: int(3),
  revision: int(4),
  keysOnly: bool(8),
});

export interface RangeResponse {
  header: ResponseHeader | undefined;
  kvs: readonly KeyValue[];
  more: boolean;
}
export const RangeResponse = new MessageCodec<RangeResponse>({
  header: one(1, () => ResponseHeader),
  kvs: many(2, () => KeyValue),
  more: bool(3),
});

interface PutRequest {
  key: string;
  value: string | Buffer;
  lease: bigint;
}
const PutRequest = new MessageCodec<PutRequest>({ key: bytes(1), value: bytes(2), lease: int64(3) });

interface DeleteRangeRequest {
  key: string;
  rangeEnd: string;
}
const DeleteRangeRequest = new MessageCodec<DeleteRangeRequest>({ key: bytes(1), rangeEnd: bytes(2) });

/** Exactly one of these is set. */
export interface RequestOp {
  range: Partial<RangeRequest>;
  put: Partial<PutRequest>;
  deleteRange: Partial<DeleteRangeRequest>;
  txn: Partial<TxnRequest>;
}
const RequestOp: MessageCodec<RequestOp> = new MessageCodec<RequestOp>({
  range: one(1, () => RangeRequest),
  put: one(2, () => PutRequest),
  deleteRange: one(3, () => DeleteRangeRequest),
  txn: one(4, () => TxnRequest),
});

interface ResponseOp {
  range: RangeResponse | undefined;
}
const ResponseOp = new MessageCodec<ResponseOp>({ range: one(1, () => RangeResponse) });

/** The property that a comparison checks. All comparisons are for equality, etcd's default. */
export const COMPARE_CREATE_REVISION = 1;
export const COMPARE_MOD_REVISION = 2;

interface Compare {
  target: typeof COMPARE_CREATE_REVISION | typeof COMPARE_MOD_REVISION;
  key: string;
  createRevision: number;
  modRevision: number;
}
const Compare = new MessageCodec<Compare>({
  target: int(2),
  key: bytes(3),
  createRevision: int(5),
  modRevision: int(6),
});

export interface TxnRequest {
  compare: readonly Partial<Compare>[];
  success: readonly Partial<RequestOp>[];
  failure: readonly Partial<RequestOp>[];
}
export const TxnRequest = new MessageCodec<TxnRequest>({
  compare: many(1, () => Compare),
  success: many(2, () => RequestOp),
  failure: many(3, () => RequestOp),
});

export interface TxnResponse {
  header: ResponseHeader | undefined;
  succeeded: boolean;
  responses: readonly ResponseOp[];
}
export const TxnResponse = new MessageCodec<TxnResponse>({
  header: one(1, () => ResponseHeader),
  succeeded: bool(2),
  responses: many(3, () => ResponseOp),
});

export interface WatchCreateRequest {
  key: string;
  rangeEnd: string;
  startRevision: number;
  /** Whether large responses may be split. An unsplit one may exceed the size limit for messages. */
  fragment: boolean;
}
const WatchCreateRequest = new MessageCodec<WatchCreateRequest>({
  key: bytes(1),
  rangeEnd: bytes(2),
  startRevision: int(3),
  fragment: bool(8),
});

/** Exactly one of these is set. */
export interface WatchRequest {
  create: Partial<WatchCreateRequest>;
  /** Requests a response without events, which comes as soon as there is nothing else to send. */
  progress: object;
}
export const WatchRequest = new MessageCodec<WatchRequest>({
  create: one(1, () => WatchCreateRequest),
  progress: one(3, () => Nothing),
});

export const EVENT_PUT = 0;

export interface WatchEvent {
  /** {@link EVENT_PUT}, or 1 for a deletion, whose `kv` has only `key` and `modRevision`. */
  type: number;
  kv: KeyValue | undefined;
}
const WatchEvent = new MessageCodec<WatchEvent>({ type: int(1), kv: one(2, () => KeyValue) });

export interface WatchResponse {
  header: ResponseHeader | undefined;
  created: boolean;
  canceled: boolean;
  /**
   * Non-zero if the watch was canceled because its start revision was compacted: the oldest revision still available.
   */
  compactRevision: number;
  cancelReason: string;
  /** Whether the next response continues this one, perhaps within a transaction. */
  fragment: boolean;
  events: readonly WatchEvent[];
}
export const WatchResponse = new MessageCodec<WatchResponse>({
  header: one(1, () => ResponseHeader),
  created: bool(3),
  canceled: bool(4),
  compactRevision: int(5),
  cancelReason: text(6),
  fragment: bool(7),
  events: many(11, () => WatchEvent),
});

export interface LeaseGrantRequest {
  /** Seconds. */
  ttl: number;
}
export const LeaseGrantRequest = new MessageCodec<LeaseGrantRequest>({ ttl: int(1) });

export interface LeaseReply {
  id: bigint;
  /** Seconds, possibly more than requested; 0 if a lease to be renewed no longer exists. */
  ttl: number;
}
export const LeaseReply = new MessageCodec<LeaseReply>({ id: int64(2), ttl: int(3) });

export interface LeaseId {
  id: bigint;
}
export const LeaseId = new MessageCodec<LeaseId>({ id: int64(1) });

export const Nothing = new MessageCodec<object>({});

export interface AuthenticateRequest {
  name: string;
  password: string;
}
export const AuthenticateRequest = new MessageCodec<AuthenticateRequest>({ name: text(1), password: text(2) });

export interface AuthenticateResponse {
  token: string;
}
export const AuthenticateResponse = new MessageCodec<AuthenticateResponse>({ token: text(2) });

export interface CompactionRequest {
  /** Data that was replaced or deleted before this revision is discarded. */
  revision: number;
  /** Whether the reply waits until the space is free. */
  physical: boolean;
}
export const CompactionRequest = new MessageCodec<CompactionRequest>({ revision: int(1), physical: bool(2) });

export interface StatusResponse {
  header: ResponseHeader | undefined;
  /** Release of the member, such as `3.5.16`. */
  version: string;
  /** Size of the member's file in bytes, which never shrinks by itself. */
  dbSize: number;
  /** Id of etcd's leader; 0 if this member knows of none. */
  leader: bigint;
  /** Index of the newest entry in the member's log. */
  raftIndex: number;
  /** The alarms of the cluster, and the lack of a leader. */
  errors: readonly string[];
  /** Bytes of the file that are in use. */
  dbSizeInUse: number;
}
export const StatusResponse = new MessageCodec<StatusResponse>({
  header: one(1, () => ResponseHeader),
  version: text(2),
  dbSize: int(3),
  leader: int64(4),
  raftIndex: int(5),
  errors: { ...text(8), repeated: true },
  dbSizeInUse: int(9),
});

export const ALARM_NO_SPACE = 1;

export interface AlarmMember {
  memberId: bigint;
  /** {@link ALARM_NO_SPACE}, or 2 for data that differs between members. */
  alarm: number;
}
const AlarmMember = new MessageCodec<AlarmMember>({ memberId: int64(1), alarm: int(2) });

export const ALARM_GET = 0;
export const ALARM_DEACTIVATE = 2;

export interface AlarmRequest extends AlarmMember {
  action: typeof ALARM_GET | typeof ALARM_DEACTIVATE;
}
export const AlarmRequest = new MessageCodec<AlarmRequest>({ action: int(1), memberId: int64(2), alarm: int(3) });

export interface AlarmResponse {
  alarms: readonly AlarmMember[];
}
export const AlarmResponse = new MessageCodec<AlarmResponse>({ alarms: many(2, () => AlarmMember) });
