import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { onSession, token } from '../data/session.js';
import { hasAcl } from '../data/use-allowed.js';
import { ASKED } from './sign-in-link.js';

/** The signed-in token, or a link to the sign-in page. Hidden without ACLs. */
export function User() {
  const [name, setName] = useState('');
  useEffect(() => {
    if (!hasAcl) return;
    const ask = async (): Promise<void> => {
      setName('');
      if (token() === '') return;
      const secret = token();
      const { Name, AccessorID } = await client.get('/v1/acl/token/self');
      if (token() === secret) setName(Name || AccessorID.slice(0, 8));
    };
    const again = (): void => void ask().catch(() => undefined);
    again();
    return onSession(again);
  }, []);
  if (!hasAcl) return null;
  return (
    <Link href="/access" class="user" state={name === '' ? ASKED : undefined}>
      {name === '' ? 'Sign in' : name}
    </Link>
  );
}
