import { useLayoutEffect } from 'preact/hooks';
import { base } from '../data/console-address.js';
import { completeOidcLogin } from '../data/login/logins.js';
import { Logo } from '../parts/logo.js';
import { SIGN_IN, type SignInState } from '../parts/sign-in-link.js';

async function completeAndLeave(): Promise<void> {
  const { region, returnTo, failure } = await completeOidcLogin();
  const query = region === '' ? '' : `?${new URLSearchParams({ region }).toString()}`;
  if (failure === undefined) history.replaceState(null, '', `${base}${returnTo}`);
  else history.replaceState({ returnTo, failure } satisfies SignInState, '', `${base}${SIGN_IN}${query}`);
  // The console reads its region when it loads.
  location.reload();
}

/** Where the identity provider sends the user back to. */
export function OidcCallback() {
  useLayoutEffect(() => void completeAndLeave(), []);
  return (
    <main class="sign-in">
      <Logo />
      <p class="quiet" role="status">
        Signing in...
      </p>
    </main>
  );
}
