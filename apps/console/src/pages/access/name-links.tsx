import { Fragment } from 'preact';
import { Link } from 'wouter-preact';
import { accessLink } from './access-link.js';

const MAX_SHOWN = 8;

/** A name that is cut off if it is too long for a cell. */
export const NameLink = ({ name, href }: { readonly name: string; readonly href: string }) => (
  <Link href={href} class="access-name" title={name}>
    {name}
  </Link>
);

function NameLinks({ of: links }: { readonly of: readonly (readonly [name: string, href: string])[] }) {
  if (links.length === 0) return <span class="quiet">–</span>;
  return (
    <>
      {links.slice(0, MAX_SHOWN).map(([name, href], index) => (
        <Fragment key={href}>
          {index === 0 ? '' : ', '}
          <NameLink name={name} href={href} />
        </Fragment>
      ))}
      {links.length > MAX_SHOWN ? ` and ${links.length - MAX_SHOWN} more` : ''}
    </>
  );
}

export const PolicyLinks = ({ names }: { readonly names: readonly string[] | null | undefined }) => (
  <NameLinks of={(names ?? []).map((name) => [name, accessLink('policy', name)])} />
);

export const RoleLinks = ({
  roles,
}: {
  readonly roles: readonly { readonly ID: string; readonly Name: string }[] | null;
}) => <NameLinks of={(roles ?? []).map(({ ID, Name }) => [Name, accessLink('role', ID)])} />;
