/** Links to the domains of an app. */
export const Domains = ({ of: domains }: { readonly of: readonly string[] }) => (
  <span class="app-domains">
    {domains.length === 0 ? <span class="quiet">none</span> : null}
    {domains.map((domain) => (
      // The tags of a job may have a wildcard, or anything else.
      <a
        key={domain}
        href={/^[\w.-]+$/.test(domain) ? `https://${domain}` : undefined}
        target="_blank"
        rel="noreferrer"
      >
        {domain}
      </a>
    ))}
  </span>
);
