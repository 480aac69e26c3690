import { UnexpectedResponse, type ACLPolicy } from '@steppe/api';

/** Why agents do not accept a token. */
export type Refusal = 'expired' | 'unknown';

/** What a failure of `/v1/acl/token/self` says about the token. @returns `undefined` if nothing, as in an outage */
export function refusalIn(error: unknown): Refusal | undefined {
  if (!(error instanceof UnexpectedResponse)) return undefined;
  const { status, code, body } = error;
  // As in Nomad, expired and malformed tokens are server errors on this route.
  if (body.includes('ACL token expired')) return 'expired';
  if (code === 'ACL_TOKEN_UNUSABLE' || body.includes('signed token')) return 'unknown';
  // A proxy may also answer with 403.
  return status === 403 && /Permission denied|ACL token not found/.test(body) ? 'unknown' : undefined;
}

/** Whether the rules of a policy grant anything. */
export function grantsAnything(rules: ACLPolicy['RulesJSON']): boolean {
  if (rules === null) return false;
  const { Namespaces, NodePools, Node, Agent, Operator } = rules;
  const paths = (Namespaces ?? []).flatMap(({ Variables }) => Variables?.Paths ?? []);
  const all: readonly ({ readonly Policy?: string; readonly Capabilities?: readonly string[] | null } | null)[] = [
    ...(Namespaces ?? []),
    ...(NodePools ?? []),
    ...paths,
    Node,
    Agent,
    Operator,
  ];
  return all.some((rule) => {
    const grants = [rule?.Policy ?? '', ...(rule?.Capabilities ?? [])].filter((grant) => grant !== '');
    return grants.length > 0 && !grants.includes('deny');
  });
}
