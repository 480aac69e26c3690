import { UnexpectedResponse } from '@steppe/api';
import { SIGN_IN, type SignInState } from '../parts/sign-in-link.js';
import { client } from './client.js';
import { base, currentPage } from './console-address.js';
import { problemOf } from './problem-of.js';
import { inRegion } from './region.js';
import { setToken } from './session.js';

/**
 * Signs in with the one-time token in the address, which `steppe ui -authenticate` opens, and removes it from there.
 * If that fails, the sign-in form says why.
 */
export async function signInOnce(): Promise<void> {
  const query = new URLSearchParams(location.search);
  const OneTimeSecretID = query.get('ott');
  if (OneTimeSecretID === null) return;
  query.delete('ott');
  history.replaceState(history.state, '', `${location.pathname}${query.size === 0 ? '' : `?${query.toString()}`}`);
  try {
    const { Token } = await client.put('/v1/acl/token/onetime/exchange', {}, { OneTimeSecretID });
    setToken(Token.SecretID);
  } catch (error) {
    const isUsed = error instanceof UnexpectedResponse && error.status === 403;
    const failure = {
      title: isUsed ? 'This sign-in link has been used, or has expired.' : 'The sign-in link did not work.',
      remedy: 'Run "steppe ui -authenticate" again for a new one.',
      ...(!isUsed && { cause: problemOf(error) }),
    };
    history.replaceState({ returnTo: currentPage(), failure } satisfies SignInState, '', `${base}${inRegion(SIGN_IN)}`);
  }
}
