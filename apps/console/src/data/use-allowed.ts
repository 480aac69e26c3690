import { UnexpectedResponse } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { onSession, token } from './session.js';
import { Store, useStore } from './store.js';

/** Whether ACLs are enabled. The agent embeds this in the HTML. */
export const hasAcl = document.documentElement.dataset['acl'] === 'on';

/**
 * A request of the API, such as `DELETE /v1/job/web?namespace=apps`. If its path does not tell the namespace, it is the
 * namespace with the capabilities of which one is enough: `NsOpAnyOf apps alloc-exec`. For a variable, it is its namespace
 * and path with the capability: `Var apps shop/db write`.
 */
export type Need =
  | `${'GET' | 'PUT' | 'DELETE'} /${string}`
  | `NsOpAnyOf ${string} ${string}`
  | `Var ${string} ${string} ${'read' | 'write' | 'destroy'}`;

/** Results by request, cached until the token or its rights change. */
const answers = new Map<Need, Promise<boolean>>();
let accessor: Promise<string> | undefined;
onSession(() => {
  answers.clear();
  accessor = undefined;
});

/** Differs whenever the rights of the token do. */
const rights = new Store<string | undefined>(undefined);

/** Makes all buttons ask again what the token allows, if the fingerprint of its rights has changed. */
export function noteRights(fingerprint: string): void {
  if (rights.value !== undefined && fingerprint !== rights.value) answers.clear();
  rights.set(fingerprint);
}

/** Accessor ID of the user's token; empty without one. */
export function fetchOwnAccessor(): Promise<string> {
  if (token() === '') return Promise.resolve('');
  accessor ??= client.get('/v1/acl/token/self').then(
    ({ AccessorID }) => AccessorID,
    (error: unknown) => {
      // The next caller asks again, because the cause may be an outage.
      accessor = undefined;
      throw error;
    },
  );
  return accessor;
}

async function isAllowed(need: Need): Promise<boolean> {
  const [first = '', ...others] = need.split(' ');
  const asked = ['NsOpAnyOf', 'Var'].includes(first)
    ? { Check: first, Args: others }
    : { Method: first, Path: others.join(' ') };
  const whose = await fetchOwnAccessor();
  const { Allowed } = await client.put('/v1/acl/explain', {}, { ...(whose === '' ? {} : { Token: whose }), ...asked });
  return Allowed;
}

/** Whether the agent does not accept the token at all, such as one that has expired. */
const isRefused = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 403;

/** Whether the user's token allows a request. If that is unknown, the action is offered, and the agent decides. */
export function useAllowed(need: Need | undefined): boolean {
  const [isOffered, setOffered] = useState(!hasAcl || need === undefined);
  const [session, setSession] = useState(0);
  const fingerprint = useStore(rights);
  useEffect(() => onSession(() => setSession((count) => count + 1)), []);
  useEffect(() => {
    if (!hasAcl || need === undefined) return setOffered(true);
    let isLatest = true;
    const answer = answers.get(need) ?? isAllowed(need).catch((error: unknown) => !isRefused(error));
    answers.set(need, answer);
    void answer.then((isAllowedNow) => isLatest && setOffered(isAllowedNow));
    return () => {
      isLatest = false;
    };
  }, [need, session, fingerprint]);
  return isOffered;
}
