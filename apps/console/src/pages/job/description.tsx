import type { JobUI } from '@steppe/api';

/** A job may name any URL, but only HTTP and HTTPS are safe to open. */
const isWebPage = (address: string): boolean => /^https?:\/\//i.test(address);

/** What the job file tells readers of this page. */
export function Description({ of: { Description: text, Links } }: { readonly of: JobUI }) {
  const links = (Links ?? []).filter(({ URL: address }) => isWebPage(address));
  return (
    <>
      {text === '' ? null : <p class="written">{text}</p>}
      {links.length === 0 ? null : (
        <p class="actions">
          {links.map(({ Label, URL: address }) => (
            <a key={`${Label} ${address}`} href={address} target="_blank" rel="noopener noreferrer">
              {Label}
            </a>
          ))}
        </p>
      )}
    </>
  );
}
