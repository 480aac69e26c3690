import type { MessageCodec } from '@steppe/runtime/grpc/internal';
import {
  AlarmRequest,
  AlarmResponse,
  AuthenticateRequest,
  AuthenticateResponse,
  CompactionRequest,
  LeaseGrantRequest,
  LeaseId,
  LeaseReply,
  Nothing,
  RangeRequest,
  RangeResponse,
  StatusResponse,
  TxnRequest,
  TxnResponse,
  WatchRequest,
  WatchResponse,
} from './wire/etcd-messages.js';
import { MemberAddRequest, MemberIdRequest, MembersResponse, MoveLeaderRequest } from './wire/cluster-messages.js';

/** A method of etcd's API. */
export interface EtcdCall<Request extends object, Reply extends object> {
  readonly path: string;
  readonly request: MessageCodec<Request>;
  readonly reply: MessageCodec<Reply>;
}

const call = <Request extends object, Reply extends object>(
  path: string,
  request: MessageCodec<Request>,
  reply: MessageCodec<Reply>,
): EtcdCall<Request, Reply> => ({ path: `/etcdserverpb.${path}`, request, reply });

export const RANGE = call('KV/Range', RangeRequest, RangeResponse);
export const TXN = call('KV/Txn', TxnRequest, TxnResponse);
export const GRANT = call('Lease/LeaseGrant', LeaseGrantRequest, LeaseReply);
export const REVOKE = call('Lease/LeaseRevoke', LeaseId, Nothing);
/** A streaming method, used here with a single request and response. */
export const KEEP_ALIVE = call('Lease/LeaseKeepAlive', LeaseId, LeaseReply);
export const AUTHENTICATE = call('Auth/Authenticate', AuthenticateRequest, AuthenticateResponse);
export const WATCH = call('Watch/Watch', WatchRequest, WatchResponse);
export const COMPACT = call('KV/Compact', CompactionRequest, Nothing);
export const STATUS = call('Maintenance/Status', Nothing, StatusResponse);
export const ALARM = call('Maintenance/Alarm', AlarmRequest, AlarmResponse);
export const MOVE_LEADER = call('Maintenance/MoveLeader', MoveLeaderRequest, Nothing);
export const MEMBER_LIST = call('Cluster/MemberList', Nothing, MembersResponse);
export const MEMBER_ADD = call('Cluster/MemberAdd', MemberAddRequest, MembersResponse);
export const MEMBER_REMOVE = call('Cluster/MemberRemove', MemberIdRequest, MembersResponse);
export const MEMBER_PROMOTE = call('Cluster/MemberPromote', MemberIdRequest, MembersResponse);
export const DEFRAGMENT = call('Maintenance/Defragment', Nothing, Nothing);
