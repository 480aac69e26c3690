import type { Page, VariableMetadata } from '@steppe/api';

export interface Subdirectory {
  readonly name: string;
  /** Number of variables in it and below. */
  readonly count: number;
  /** Whether there are more, which nobody has counted. */
  readonly hasMore: boolean;
}

export interface DirectoryContent {
  readonly directories: readonly Subdirectory[];
  readonly variables: readonly VariableMetadata[];
}

/** `part-10` comes after `part-9`. */
const ORDER = new Intl.Collator('en', { numeric: true });

type ReadPage = (from: string | undefined) => Promise<Page<readonly VariableMetadata[]>>;

/** The name of the directory that contains the rest of a path; `undefined` for a variable. */
const directoryIn = (rest: string): string | undefined => /^(\/*[^/]+)\/./.exec(rest)?.[1];

/**
 * Reads what is directly in a directory. Only the first variables of its directories are read: the others are left out by
 * continuing behind them.
 * @param directory - ends with a slash, unless it is empty
 * @param readPage - reads variables of the directory in the order of their paths, from a page token on
 */
export async function readDirectory(directory: string, readPage: ReadPage): Promise<Page<DirectoryContent>> {
  const directories = new Map<string, Subdirectory>();
  const variables: VariableMetadata[] = [];
  const first = await readPage(undefined);
  for (let page = first; ; ) {
    for (const variable of page.value) {
      const name = directoryIn(variable.Path.slice(directory.length));
      if (name === undefined) variables.push(variable);
      else {
        const { count, hasMore } = directories.get(name) ?? { count: 0, hasMore: false };
        directories.set(name, { name, count: count + 1, hasMore });
      }
    }
    if (page.nextToken === undefined) break;
    page = await readPage(skipDirectory(directory, page, directories) ?? page.nextToken);
  }
  // The entries are sorted, because the API lists one namespace after another.
  const value = {
    directories: [...directories.values()].toSorted((a, b) => ORDER.compare(a.name, b.name)),
    variables: variables.toSorted((a, b) => ORDER.compare(a.Path, b.Path)),
  };
  return { value, ...(first.index === undefined ? {} : { index: first.index }) };
}

/** If a page ends inside a directory, marks it. @returns the token behind that directory */
function skipDirectory(
  directory: string,
  { value, nextToken = '' }: Page<readonly VariableMetadata[]>,
  directories: Map<string, Subdirectory>,
): string | undefined {
  const last = value.at(-1);
  const known = directories.get(directoryIn(last?.Path.slice(directory.length) ?? '') ?? '');
  if (last === undefined || known === undefined) return undefined;
  const inside = `${last.Namespace}/${directory}${known.name}/`;
  if (!nextToken.startsWith(inside)) return undefined;
  directories.set(known.name, { ...known, hasMore: true });
  // The character after the slash.
  return `${inside.slice(0, -1)}0`;
}
