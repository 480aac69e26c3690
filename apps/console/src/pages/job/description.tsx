import type { JobUI } from '@steppe/api';
import { ExternalLink } from 'lucide-preact';

/** A job may name any URL, but only HTTP and HTTPS are safe to open. */
const isWebPage = (address: string): boolean => /^https?:\/\//i.test(address);

/** What the job file tells readers of this page. */
export function Description({ of: { Description: text, Links } }: { readonly of: JobUI }) {
  const links = (Links ?? []).filter(({ URL: address }) => isWebPage(address));
  if (text === '' && links.length === 0) return null;
  return (
    <div class="job-description">
      {text === '' ? null : <p class="text">{text}</p>}
      {links.length === 0 ? null : (
        <div class="actions">
          {links.map(({ Label, URL: address }) => (
            <a key={`${Label} ${address}`} class="button" href={address} target="_blank" rel="noopener noreferrer">
              {Label}
              <ExternalLink />
            </a>
          ))}
        </div>
      )}
    </div>
  );
}
