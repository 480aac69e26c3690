import { Link } from 'wouter-preact';
import { currentPage } from '../data/console-address.js';
import type { LoginFailure } from '../data/login/pending-login.js';
import { token } from '../data/session.js';

/** The address of the sign-in form, for users who could go on without it. */
export const SIGN_IN = '/sign-in';

/** The state of the history entry of the sign-in form. */
export interface SignInState {
  /** The page that follows the form. */
  readonly returnTo?: string;
  /** Whether that page is the previous entry. */
  readonly isAsked?: true;
  readonly failure?: LoginFailure;
}

export const ASKED: SignInState = {
  isAsked: true,
  // The history copies this when a link is followed, while the address is still that of the link's page.
  get returnTo() {
    return currentPage();
  },
};

/** Links to the sign-in form, which returns here afterwards. */
export const SignInLink = () => (
  <Link href={SIGN_IN} state={ASKED}>
    {token() === '' ? 'Sign in' : 'Sign in with another token'}
  </Link>
);
