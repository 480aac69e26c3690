import { Link } from 'wouter-preact';
import { token } from '../data/session.js';

/** Marks a visit to the sign-in page that should return to the previous page. */
export interface SignInState {
  readonly isAsked: true;
}

export const ASKED: SignInState = { isAsked: true };

/** Links to the sign-in page, which returns here afterwards. */
export const SignInLink = () => (
  <Link href="/access" state={ASKED}>
    {token() === '' ? 'Sign in' : 'Sign in with another token'}
  </Link>
);
