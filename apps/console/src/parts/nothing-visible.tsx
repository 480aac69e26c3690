import { token } from '../data/session.js';
import { hasAcl } from '../data/use-allowed.js';
import { SignInLink } from './sign-in-link.js';

/** Placeholder for an empty list that ACLs may have filtered. */
export function NothingVisible({ what }: { readonly what: string }) {
  return (
    <>
      There are no {what} that your token can access. {hasAcl && token() === '' ? <SignInLink /> : null}
    </>
  );
}
