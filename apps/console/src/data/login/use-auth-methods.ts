import type { ACLAuthMethodListStub } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../client.js';

/** How long the sign-in form waits for its buttons, so that they do not move it. */
const PATIENCE_MS = 1_000;

/** The auth methods, the default one first; `undefined` for a moment. In an outage, there are none. */
export function useAuthMethods(): readonly ACLAuthMethodListStub[] | undefined {
  const [methods, setMethods] = useState<readonly ACLAuthMethodListStub[]>();
  useEffect(() => {
    const leave = new AbortController();
    const giveUp = (): void => setMethods((known) => known ?? []);
    const timer = setTimeout(giveUp, PATIENCE_MS);
    client
      .get('/v1/acl/auth-methods', { stale: true }, { signal: leave.signal })
      .then((all) => setMethods(all.toSorted((a, b) => Number(b.Default) - Number(a.Default))))
      .catch(giveUp);
    return () => {
      leave.abort();
      clearTimeout(timer);
    };
  }, []);
  return methods;
}
