import { ApiClient, UnexpectedResponse } from '@steppe/api';
import { useState } from 'preact/hooks';
import { apiAddress } from '../../data/client.js';
import { region } from '../../data/region.js';
import { setToken, token } from '../../data/session.js';
import { problemOf, useLive } from '../../data/use-live.js';
import type { SignInState } from '../../parts/sign-in-link.js';

/** Why agents do not accept a token; `undefined` if they do. */
async function problemWith(secret: string): Promise<string | undefined> {
  try {
    await new ApiClient({ address: apiAddress, token: secret, region }).get('/v1/acl/token/self');
    return undefined;
  } catch (error) {
    // What is not even a secret ID could be the signed identity of a task.
    const isUnknown = error instanceof UnexpectedResponse && (error.status === 403 || /signed token/.test(error.body));
    return isUnknown ? 'This token does not exist, or it has expired.' : problemOf(error);
  }
}

/** The current token, and the sign-in form. */
export function SignIn() {
  const self = useLive('/v1/acl/token/self');
  const [secret, setSecret] = useState('');
  const [problem, setProblem] = useState<string>();
  const isSignedIn = token() !== '';
  const signIn = async (): Promise<void> => {
    const wrong = await problemWith(secret.trim());
    setProblem(wrong);
    if (wrong !== undefined) return;
    setToken(secret.trim());
    setSecret('');
    // Back to what the user wanted to see.
    if ((history.state as SignInState | null)?.isAsked) history.back();
  };
  return (
    <section aria-labelledby="sign-in">
      <h2 id="sign-in">You</h2>
      {!isSignedIn ? (
        <p>You are not signed in.</p>
      ) : self.value === undefined ? (
        <p>
          {self.problem === undefined
            ? 'Loading…'
            : `Your token is no longer accepted: ${self.status === 403 ? 'it does not exist, or it has expired.' : self.problem}`}
        </p>
      ) : (
        <p>
          {self.value.Name || self.value.AccessorID}: {self.value.Type} token{' '}
          {self.value.Policies === null ? '' : `with the policies ${self.value.Policies.join(', ')}`}
        </p>
      )}
      <form
        class="filters"
        onSubmit={(event) => {
          event.preventDefault();
          void signIn();
        }}
      >
        <label>
          Secret ID{' '}
          <input
            type="password"
            autocomplete="off"
            value={secret}
            onInput={({ currentTarget }) => setSecret(currentTarget.value)}
          />
        </label>
        <button disabled={secret.trim() === ''}>Sign in</button>
        {isSignedIn ? (
          <button type="button" onClick={() => setToken('')}>
            Sign out
          </button>
        ) : null}
      </form>
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
    </section>
  );
}
