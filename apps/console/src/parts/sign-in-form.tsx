import { ApiClient } from '@steppe/api';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { refusalIn } from '../data/admission.js';
import { apiAddress } from '../data/client.js';
import { region } from '../data/region.js';
import { setToken } from '../data/session.js';
import { problemOf } from '../data/use-live.js';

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
async function problemWith(secret: string): Promise<string | undefined> {
  if (secret === '') return 'Enter the secret ID of an ACL token.';
  if (/[^!-~]/.test(secret)) return 'A secret ID contains no spaces or special characters.';
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    await checkToken(secret, signal);
    return undefined;
  } catch (error) {
    const refusal = refusalIn(error);
    if (refusal !== undefined) return REFUSALS[refusal];
    return `The token could not be checked. ${signal.aborted ? 'The agent is not responding.' : problemOf(error)}`;
  }
}

/** Signs in with the secret ID of a token. */
export function SignInForm() {
  const field = useRef<HTMLInputElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isChecking, setChecking] = useState(false);
  useLayoutEffect(() => field.current?.focus(), []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    const secret = field.current?.value.trim() ?? '';
    setProblem(undefined);
    setChecking(true);
    const found = await problemWith(secret);
    setChecking(false);
    setProblem(found);
    if (found === undefined) setToken(secret);
    else field.current?.select();
  };
  return (
    <form class="stacked" onSubmit={(event) => void submit(event)}>
      <label>
        Secret ID of your ACL token
        <input ref={field} type="password" autocomplete="off" aria-invalid={problem !== undefined} />
      </label>
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <button class="primary" disabled={isChecking}>
        Sign in
      </button>
    </form>
  );
}
