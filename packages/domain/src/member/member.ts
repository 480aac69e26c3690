import type { Member, MemberStatus } from '@steppe/values/internal';
import { computed, field } from '../wire/computed-object.js';
import { encoderOf, INTEGER, mapOf, oneOf, orNull, TEXT, type JsonType } from '../wire/json-schema.js';

export const MEMBER_STATUS = oneOf<MemberStatus>('none', 'alive', 'leaving', 'left', 'failed');
const TAGS: JsonType<Member['tags']> = mapOf(TEXT);

export const MEMBER_JSON = computed<Member>('AgentMember')({
  Addr: field(orNull(TEXT), (member) => member.address),
  DelegateCur: field(INTEGER, (member) => member.delegate.current),
  DelegateMax: field(INTEGER, (member) => member.delegate.max),
  DelegateMin: field(INTEGER, (member) => member.delegate.min),
  Name: field(TEXT, (member) => member.name),
  Port: field(INTEGER, (member) => member.port),
  ProtocolCur: field(INTEGER, (member) => member.protocol.current),
  ProtocolMax: field(INTEGER, (member) => member.protocol.max),
  ProtocolMin: field(INTEGER, (member) => member.protocol.min),
  Status: field(MEMBER_STATUS, (member) => member.status),
  Tags: field(orNull(TAGS), (member) => member.tags),
});
const encode = encoderOf(MEMBER_JSON);

/** Member in the API's JSON (`GET /v1/agent/members`). */
export interface MemberWire extends Readonly<ReturnType<typeof encode>> {}

export const encodeMember: (member: Member) => MemberWire = encode;

/** Member returned by an agent that is not a server: all fields are zero. */
export const ZERO_MEMBER: MemberWire = {
  Addr: null,
  DelegateCur: 0,
  DelegateMax: 0,
  DelegateMin: 0,
  Name: '',
  Port: 0,
  ProtocolCur: 0,
  ProtocolMax: 0,
  ProtocolMin: 0,
  Status: 'none',
  Tags: null,
};
