import { errorMessage, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from './cli-io.js';
import { findLiveConnection, type CLIENT_FLAGS } from './command.js';

/** Flag of commands whose object also has a page in the web UI. */
export const UI_FLAG = {
  ui: { kind: 'bool', usage: 'also open it in the web UI' },
} as const satisfies FlagTable;

interface Where {
  readonly flags: FlagValues<typeof CLIENT_FLAGS & typeof UI_FLAG>;
  readonly io: CliIo;
}

/** A job in URLs of the web UI: `web`, or `web@apps` outside the default namespace. */
export const jobPage = ({ id, namespace }: { readonly id: string; readonly namespace: string }): string =>
  namespace === 'default' ? id : `${id}@${namespace}`;

/** The URL of a page of the web UI. @param names - path segments; none for the home page */
export async function findUiUrl(where: Where, ...names: readonly string[]): Promise<URL> {
  const { address, region } = await findLiveConnection(where);
  const url = new URL(address);
  const directory = url.pathname.replace(/\/$/, '');
  if (names.length > 0) url.pathname = [directory, 'ui', ...names.map(encodeURIComponent)].join('/');
  if ((region ?? '') !== '') url.searchParams.set('region', region ?? '');
  return url;
}

/** Opens a page if `-ui` is set. @param names - as for {@link findUiUrl} */
export async function openUiIfRequested(where: Where, ...names: readonly string[]): Promise<void> {
  if (where.flags.ui === true) await openPage(where.io, await findUiUrl(where, ...names));
}

export async function openPage(io: CliIo, { href }: URL): Promise<void> {
  try {
    await io.openPage(href);
  } catch (error) {
    throw new Error(`Error opening URL: ${errorMessage(error)}`, { cause: error });
  }
}
