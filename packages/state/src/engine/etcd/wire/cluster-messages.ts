import { MessageCodec } from '@steppe/runtime/grpc/internal';
import { bool, int64, many, one, ResponseHeader, text } from './etcd-messages.js';

// Messages of etcd's cluster API.

export interface MemberInfo {
  id: bigint;
  /** Empty until the member has started for the first time. */
  name: string;
  peerUrls: readonly string[];
  isLearner: boolean;
}
const MemberInfo = new MessageCodec<MemberInfo>({
  id: int64(1),
  name: text(2),
  peerUrls: { ...text(3), repeated: true },
  isLearner: bool(5),
});

export interface MemberAddRequest {
  peerUrls: readonly string[];
  isLearner: boolean;
}
export const MemberAddRequest = new MessageCodec<MemberAddRequest>({
  peerUrls: { ...text(1), repeated: true },
  isLearner: bool(2),
});

export interface MemberIdRequest {
  id: bigint;
}
export const MemberIdRequest = new MessageCodec<MemberIdRequest>({ id: int64(1) });

export interface MoveLeaderRequest {
  targetId: bigint;
}
export const MoveLeaderRequest = new MessageCodec<MoveLeaderRequest>({ targetId: int64(1) });

export interface MembersResponse {
  header: ResponseHeader | undefined;
  /** Not set in the reply to an addition, which has them in another field. */
  members: readonly MemberInfo[];
}
export const MembersResponse = new MessageCodec<MembersResponse>({
  header: one(1, () => ResponseHeader),
  members: many(2, () => MemberInfo),
});
