import { Link } from 'wouter-preact';
import { directoryLink, directoriesAround } from './variable-address.js';

/** Links to the directories around a variable, or around the content of a directory. */
export function DirectoryPath({ path, namespace }: { readonly path: string; readonly namespace?: string }) {
  const directories = directoriesAround(path);
  if (directories.length === 0) return null;
  return (
    <p>
      <Link href={directoryLink('', namespace)}>all variables</Link>
      {directories.map(({ name, folder }) => (
        <span key={folder}>
          {' / '}
          {folder === path ? name : <Link href={directoryLink(folder, namespace)}>{name}</Link>}
        </span>
      ))}
    </p>
  );
}
