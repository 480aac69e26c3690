import { ApiClient, type ACLToken } from '@steppe/api';
import { createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { grantsAnything, refusalIn, type Refusal } from './admission.js';
import { apiAddress, client } from './client.js';
import { region } from './region.js';
import { onSession, token } from './session.js';
import { hasAcl, noteRights } from './use-allowed.js';

/** Who the user is, as far as the servers have told. */
export type Identity =
  /** `pending`: there is no token, and the servers are being asked whether one is needed. `unknown`: they have not told. */
  | { readonly state: 'pending' | 'unknown' | 'anonymous' | 'signed-out' }
  | { readonly state: 'signed-in'; readonly self: ACLToken }
  | { readonly state: 'refused'; readonly refusal: Refusal };

/** Polling leaves the few blocking queries of a tab to its page. */
const CHECK_MS = 10_000;
/** How long the window stays blank before the frame appears and names the outage. */
const PENDING_MS = 2_000;
/** Allows for a server whose clock is a little behind. */
const EXPIRY_MARGIN_MS = 500;
const MAX_TIMER_MS = 2 ** 31;

export const IdentityContext = createContext<Identity>({ state: 'unknown' });

/** The user's token; `undefined` without one, and until it has been read. */
export function useOwnToken(): ACLToken | undefined {
  const identity = useContext(IdentityContext);
  return identity.state === 'signed-in' ? identity.self : undefined;
}

/** Whether lists are complete. They silently omit the namespaces that a client token does not allow. */
export function useIsUnrestricted(): boolean {
  return useOwnToken()?.Type === 'management' || !hasAcl;
}

/** Whether the anonymous policy grants anything. */
export async function isOpenToAnonymous(signal: AbortSignal): Promise<boolean> {
  const anonymous = new ApiClient({ address: apiAddress, region });
  const options = { signal };
  const policies = await anonymous.get('/v1/acl/policies', { prefix: 'anonymous', stale: true }, options);
  if (policies.length === 0) return false;
  return grantsAnything(
    (await anonymous.get('/v1/acl/policy/{name}', { name: 'anonymous', stale: true }, options)).RulesJSON,
  );
}

/** Reads stale data, so that it needs no leader. @returns `undefined` if the servers do not tell */
async function identify(signal: AbortSignal): Promise<Identity | undefined> {
  const hasToken = token() !== '';
  try {
    if (hasToken)
      return { state: 'signed-in', self: await client.get('/v1/acl/token/self', { stale: true }, { signal }) };
    return { state: (await isOpenToAnonymous(signal)) ? 'anonymous' : 'signed-out' };
  } catch (error) {
    const refusal = hasToken ? refusalIn(error) : undefined;
    return refusal === undefined ? undefined : { state: 'refused', refusal };
  }
}

/** A client token lists only its own policies, including those of its roles, so the list changes with its rights. */
async function checkRights(identity: Identity, signal: AbortSignal): Promise<void> {
  if (identity.state === 'signed-in' && identity.self.Type === 'management') return noteRights('management');
  if (identity.state !== 'signed-in' && identity.state !== 'anonymous') return;
  const policies = await client.get('/v1/acl/policies', { stale: true }, { signal }).catch(() => undefined);
  if (policies !== undefined) noteRights(policies.map(({ Name, ModifyIndex }) => `${Name}@${ModifyIndex}`).join());
}

const assumed = (): Identity => ({ state: hasAcl && token() === '' ? 'pending' : 'unknown' });
const withoutAnswer = (last: Identity): Identity => (last.state === 'pending' ? { state: 'unknown' } : last);

/** Follows the user's identity. An outage keeps the last one. @param checkKey - it is checked again when this changes */
export function useIdentity(checkKey: string): Identity {
  const [identity, setIdentity] = useState(assumed);
  const [session, setSession] = useState(0);
  useEffect(
    () =>
      onSession(() => {
        setIdentity(assumed());
        setSession((count) => count + 1);
      }),
    [],
  );
  useEffect(() => {
    if (!hasAcl) return undefined;
    let attempt = new AbortController();
    const check = async (): Promise<void> => {
      attempt.abort();
      attempt = new AbortController();
      const [{ signal }, secret] = [attempt, token()];
      const found = await identify(signal);
      if (signal.aborted || secret !== token()) return;
      // The same object spares all pages a render.
      setIdentity((last) => (JSON.stringify(found) === JSON.stringify(last) ? last : (found ?? withoutAnswer(last))));
      if (found !== undefined) await checkRights(found, signal);
    };
    const checkIfVisible = (): void => void (document.hidden || check());
    void check();
    const patience = setTimeout(() => setIdentity(withoutAnswer), PENDING_MS);
    const timer = setInterval(checkIfVisible, CHECK_MS);
    document.addEventListener('visibilitychange', checkIfVisible);
    return () => {
      attempt.abort();
      clearTimeout(patience);
      clearInterval(timer);
      document.removeEventListener('visibilitychange', checkIfVisible);
    };
  }, [session, checkKey]);
  // Without this, pages would show denied requests until the next check.
  const expiry = identity.state === 'signed-in' ? identity.self.ExpirationTime : null;
  useEffect(() => {
    const leftMs = Date.parse(expiry ?? '') + EXPIRY_MARGIN_MS - Date.now();
    if (!(leftMs > 0 && leftMs < MAX_TIMER_MS)) return undefined;
    const timer = setTimeout(() => setSession((count) => count + 1), leftMs);
    return () => clearTimeout(timer);
  }, [expiry]);
  return identity;
}
