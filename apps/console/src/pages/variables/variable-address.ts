import type { VariableMetadata } from '@steppe/api';

/** Identifies a variable. */
export type VariableKey = Pick<VariableMetadata, 'Path' | 'Namespace'>;

/** Addresses are those of Nomad's web interface, which its command line opens. */
export const variableLink = ({ Path, Namespace }: VariableKey): string =>
  `/variables/var/${Path}@${encodeURIComponent(Namespace)}`;

/** The address of a directory of variables. @param directory - ends with a slash, unless it is empty */
export function directoryLink(directory: string, namespace = '*'): string {
  const query = namespace === '*' ? '' : `?${new URLSearchParams({ namespace }).toString()}`;
  return `${directory === '' ? '/variables' : `/variables/path/${directory.slice(0, -1)}`}${query}`;
}

/** The variable that the end of an address names, such as `shop/db@default`, or `shop/db@default/edit` to change it. */
export function variableAt(address: string): VariableKey & { readonly isEdited: boolean } {
  const text = decoded(address);
  const [, Path = text, Namespace = 'default', edit] = /^(.+)@([^@/]+)(\/edit)?\/?$/.exec(text) ?? [];
  return { Path, Namespace, isEdited: edit !== undefined };
}

/** The directory that the end of an address names: `shop/` for `shop`. */
export const directoryAt = (address: string): string =>
  address === '' ? '' : `${decoded(address).replace(/\/$/, '')}/`;

/** The directory that contains a variable, and those around it. */
export function directoriesAround(path: string): readonly { readonly name: string; readonly directory: string }[] {
  const names = path.split('/').slice(0, -1);
  return names.map((name, index) => ({ name, directory: `${names.slice(0, index + 1).join('/')}/` }));
}

/** Breadcrumbs for a variable, or for a directory without its last slash. */
export const parentsOf = (path: string, namespace?: string): readonly (readonly [title: string, href: string])[] => [
  ['Variables', directoryLink('', namespace)],
  ...directoriesAround(path).map(({ name, directory }) => [name, directoryLink(directory, namespace)] as const),
];

/** Addresses that somebody has typed may contain a `%` of their own. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
