import type { ACLAuthMethodListStub } from '@steppe/api';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import type { Refusal } from '../data/admission.js';
import { client } from '../data/client.js';
import { currentPage } from '../data/console-address.js';
import type { LoginFailure } from '../data/login/pending-login.js';
import { homeRegion, inRegion, region } from '../data/region.js';
import { onSession, setToken, token } from '../data/session.js';
import { isOpenToAnonymous, type Identity } from '../data/use-identity.js';
import { Callout } from '../parts/callout.js';
import { Logo } from '../parts/logo.js';
import { ProviderButtons } from '../parts/provider-buttons.js';
import { RegionChoice } from '../parts/region-choice.js';
import { SignInForm } from '../parts/sign-in-form.js';
import { SIGN_IN, type SignInState } from '../parts/sign-in-link.js';

/** How long the sign-in form waits for its buttons, so that they do not move it. */
const PATIENCE_MS = 1_000;

/** The sign-in form, alone in the window. */
export function SignIn({ identity }: { readonly identity: Identity }) {
  const [path, go] = useLocation();
  const methods = useAuthMethods();
  const entry = (history.state ?? {}) as SignInState;
  const [failure, setFailure] = useState(entry.failure);
  const returnTo = path === SIGN_IN ? (entry.returnTo ?? inRegion('/')) : currentPage();
  const leave = (): void => {
    if (entry.isAsked) history.back();
    else go(returnTo, { replace: true });
  };
  useEffect(() => {
    document.title = 'Sign in – Steppe';
  }, []);
  // At any other address, the page that was asked for takes the place of the form.
  useLayoutEffect(() => (path === SIGN_IN ? onSession(() => token() === '' || leave()) : undefined), [path]);
  if (methods === undefined) return null;
  return (
    <main class="sign-in">
      <Logo />
      <h1>Sign in to Steppe</h1>
      {failure !== undefined ? (
        <Failed {...failure} />
      ) : identity.state === 'refused' ? (
        <Refused refusal={identity.refusal} />
      ) : null}
      <div class="sign-in-box">
        <RegionChoice staysOnPage />
        <ProviderButtons methods={methods} returnTo={returnTo} onFailure={setFailure} />
        <SignInForm methods={methods} onFailure={setFailure} />
      </div>
      <p class="quiet">
        Or run <code>steppe ui -authenticate</code>.{' '}
        {methods.length > 0 ? null : (
          <>
            A new cluster gets its first token from <code>steppe acl bootstrap</code>.
          </>
        )}
      </p>
      {identity.state === 'refused' ? (
        <WithoutToken />
      ) : identity.state === 'signed-out' ? null : (
        <button onClick={leave}>Cancel</button>
      )}
    </main>
  );
}

const Failed = ({ title, cause, remedy }: LoginFailure) => (
  <Callout tone="danger" isAlert title={title}>
    {remedy === undefined ? null : <p>{remedy}</p>}
    {cause === undefined ? null : <p class="sign-in-cause">{cause}</p>}
  </Callout>
);

function Refused({ refusal }: { readonly refusal: Refusal }) {
  if (refusal === 'expired') {
    return (
      <Callout tone="warning" isAlert title="Your token has expired.">
        <p>Sign in again to return to this page.</p>
      </Callout>
    );
  }
  return region === '' || region === homeRegion ? (
    <Callout tone="warning" isAlert title="Your token no longer exists.">
      <p>It was deleted, or it has expired.</p>
    </Callout>
  ) : (
    <Callout tone="warning" isAlert title="Your token does not exist in this region.">
      <p>Only global tokens are valid in every region.</p>
    </Callout>
  );
}

/** Drops a refused token, if the anonymous policy makes that useful. */
function WithoutToken() {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    const leave = new AbortController();
    isOpenToAnonymous(leave.signal).then(setOpen, () => undefined);
    return () => leave.abort();
  }, []);
  return isOpen ? <button onClick={() => setToken('')}>Continue without a token</button> : null;
}

/** The auth methods, the default one first; `undefined` for a moment. In an outage, there are none. */
function useAuthMethods(): readonly ACLAuthMethodListStub[] | undefined {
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
