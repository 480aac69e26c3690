import { Link } from 'wouter-preact';
import { token } from '../data/session.js';

/** The address of the sign-in form, for users who could go on without it. */
export const SIGN_IN = '/sign-in';

/** Marks a visit to the sign-in form that should return to the previous page. */
export interface SignInState {
  readonly isAsked: true;
}

export const ASKED: SignInState = { isAsked: true };

/** Links to the sign-in form, which returns here afterwards. */
export const SignInLink = () => (
  <Link href={SIGN_IN} state={ASKED}>
    {token() === '' ? 'Sign in' : 'Sign in with another token'}
  </Link>
);
