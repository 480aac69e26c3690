import type { ACLAuthMethodListStub } from '@steppe/api';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { beginOidcLogin } from '../data/login/logins.js';
import type { LoginFailure } from '../data/login/pending-login.js';

interface ProviderButtonsProps {
  readonly methods: readonly ACLAuthMethodListStub[];
  /** The page of the console to show after the login. */
  readonly returnTo: string;
  readonly onFailure: (failure: LoginFailure | undefined) => void;
}

/** A button for each OIDC method, which leads to its identity provider. */
export function ProviderButtons({ methods, returnTo, onFailure }: ProviderButtonsProps) {
  const list = useRef<HTMLDivElement>(null);
  const [isLeaving, setLeaving] = useState(false);
  useLayoutEffect(() => list.current?.querySelector<HTMLElement>('.primary')?.focus(), []);
  const providers = methods.filter(({ Type }) => Type === 'OIDC');
  if (providers.length === 0) return null;
  const begin = async (name: string): Promise<void> => {
    onFailure(undefined);
    setLeaving(true);
    onFailure(await beginOidcLogin(name, returnTo));
    // The Back button restores the page as it was left.
    setLeaving(false);
  };
  return (
    <>
      <div ref={list} class="sign-in-providers">
        {providers.map(({ Name, Default }) => (
          <button
            key={Name}
            class={Default ? 'primary' : undefined}
            disabled={isLeaving}
            onClick={() => void begin(Name)}
          >
            Sign in with {Name}
          </button>
        ))}
      </div>
      <p class="sign-in-or">or</p>
    </>
  );
}
