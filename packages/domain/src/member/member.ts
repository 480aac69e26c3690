import type { Member, MemberStatus } from '@steppe/values/internal';

/** Member in the API's JSON (`GET /v1/agent/members`). */
export interface MemberWire {
  readonly Addr: string | null;
  readonly DelegateCur: number;
  readonly DelegateMax: number;
  readonly DelegateMin: number;
  readonly Name: string;
  readonly Port: number;
  readonly ProtocolCur: number;
  readonly ProtocolMax: number;
  readonly ProtocolMin: number;
  readonly Status: MemberStatus;
  readonly Tags: Readonly<Record<string, string>> | null;
}

export function encodeMember(member: Member): MemberWire {
  return {
    Addr: member.address,
    DelegateCur: member.delegate.current,
    DelegateMax: member.delegate.max,
    DelegateMin: member.delegate.min,
    Name: member.name,
    Port: member.port,
    ProtocolCur: member.protocol.current,
    ProtocolMax: member.protocol.max,
    ProtocolMin: member.protocol.min,
    Status: member.status,
    Tags: member.tags,
  };
}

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
