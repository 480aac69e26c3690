/** Splits `https://host/archive.zip//folder?x=y` into the address of the archive and the directory in it. */
export function splitDirectory(source: string): { readonly rest: string; readonly directory: string } {
  const [path = '', ...query] = source.split('?');
  const scheme = path.indexOf('://');
  const place = path.indexOf('//', scheme === -1 ? 0 : scheme + 3);
  if (place === -1) return { rest: source, directory: '' };
  const directory = path.slice(place + 2).replace(/^\/+|(?<!\/)\/+$/g, '');
  if (directory.split('/').includes('..'))
    throw new Error('subdirectory component contain path traversal out of the repository');
  return { rest: [path.slice(0, place), ...query].join('?'), directory };
}
