import { CircleUser, LogIn, LogOut } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { setToken, token } from '../data/session.js';
import { hasAcl } from '../data/use-allowed.js';
import { useOwnToken } from '../data/use-identity.js';
import { ASKED, SIGN_IN } from './sign-in-link.js';

/** The signed-in token, or a link to the sign-in form. Hidden without ACLs. */
export function User() {
  const self = useOwnToken();
  if (!hasAcl) return null;
  const name = self === undefined ? 'Your token' : self.Name || self.AccessorID.slice(0, 8);
  return (
    <div class="account">
      {token() === '' ? (
        <Link href={SIGN_IN} class="user" state={ASKED}>
          <LogIn />
          Sign in
        </Link>
      ) : (
        <>
          <Link href="/access" class="user" title={name}>
            <CircleUser />
            <span>{name}</span>
          </Link>
          <button aria-label="Sign out" title="Sign out" onClick={() => setToken('')}>
            <LogOut />
          </button>
        </>
      )}
    </div>
  );
}
