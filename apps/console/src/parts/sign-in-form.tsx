import { ApiClient, type ACLAuthMethodListStub } from '@steppe/api';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { refusalIn } from '../data/admission.js';
import { apiAddress } from '../data/client.js';
import { deadlineSignal } from '../data/deadline.js';
import { logInWithJwt } from '../data/login/logins.js';
import type { LoginFailure } from '../data/login/pending-login.js';
import { region } from '../data/region.js';
import { setToken } from '../data/session.js';
import { problemOf } from '../data/problem-of.js';

const TIMEOUT_MS = 15_000;
const REFUSALS = {
  expired: 'This token has expired.',
  unknown: 'There is no token with this secret ID.',
} as const;

async function checkToken(token: string, signal: AbortSignal): Promise<void> {
  const client = new ApiClient({ address: apiAddress, token, region });
  // Operators sign in during outages too, when only the server's own copy of the state can tell.
  await client.get('/v1/acl/token/self', { stale: true }, { signal });
}

/** Why the user cannot sign in with a secret ID; `undefined` if nothing prevents it. */
async function findSignInProblem(secret: string): Promise<string | undefined> {
  if (secret === '') return 'Enter the secret ID of an ACL token.';
  if (/[^!-~]/.test(secret)) return 'A secret ID contains no spaces or special characters.';
  const signal = deadlineSignal(TIMEOUT_MS);
  try {
    await checkToken(secret, signal);
    return undefined;
  } catch (error) {
    const refusal = refusalIn(error);
    if (refusal !== undefined) return REFUSALS[refusal];
    return `The token could not be checked. ${signal.aborted ? 'The agent is not responding.' : problemOf(error)}`;
  }
}

interface SignInFormProps {
  readonly methods: readonly ACLAuthMethodListStub[];
  readonly onFailure: (failure: LoginFailure | undefined) => void;
}

/** Signs in with the secret ID of a token, or with a JWT for an auth method. */
export function SignInForm({ methods, onFailure }: SignInFormProps) {
  const field = useRef<HTMLInputElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isChecking, setChecking] = useState(false);
  const jwtMethods = methods.filter(({ Type }) => Type === 'JWT');
  // Empty for an ACL token.
  const [method, setMethod] = useState(jwtMethods.find(({ Default }) => Default)?.Name ?? '');
  const isPrimary = !methods.some(({ Type, Default }) => Type === 'OIDC' && Default);
  useLayoutEffect(() => void (isPrimary && field.current?.focus()), []);
  const signIn = async (text: string): Promise<void> => {
    if (method !== '') return text === '' ? setProblem('Enter a JWT.') : onFailure(await logInWithJwt(method, text));
    const found = await findSignInProblem(text);
    setProblem(found);
    if (found === undefined) setToken(text);
  };
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    setProblem(undefined);
    onFailure(undefined);
    setChecking(true);
    await signIn(field.current?.value.trim() ?? '');
    setChecking(false);
    field.current?.select();
  };
  return (
    <form class="stacked" onSubmit={(event) => void submit(event)}>
      {jwtMethods.length === 0 ? null : (
        <label>
          Credential
          <select value={method} onChange={({ currentTarget }) => setMethod(currentTarget.value)}>
            <option value="">ACL token</option>
            {jwtMethods.map(({ Name }) => (
              <option key={Name} value={Name}>
                JWT for {Name}
              </option>
            ))}
          </select>
        </label>
      )}
      <label>
        {method === '' ? 'Secret ID of your ACL token' : 'JSON Web Token'}
        <input ref={field} type="password" autocomplete="off" aria-invalid={problem !== undefined} />
      </label>
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <button class={isPrimary ? 'primary' : undefined} disabled={isChecking}>
        Sign in
      </button>
    </form>
  );
}
