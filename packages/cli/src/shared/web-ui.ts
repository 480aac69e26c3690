import type { FlagTable, FlagValues } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import type { CliIo } from './cli-io.js';
import type { CLIENT_FLAGS } from './command.js';
import { connectionOf } from './command.js';

/** Flag of commands that show what also has a page. */
export const PAGE_FLAG = {
  ui: { kind: 'bool', usage: 'also open it in the web interface' },
} as const satisfies FlagTable;

interface Where {
  readonly flags: FlagValues<typeof CLIENT_FLAGS & typeof PAGE_FLAG>;
  readonly io: CliIo;
}

/** Name of a job in addresses: `web`, or `web@apps` in another namespace than `default`. */
export const jobPage = ({ id, namespace }: { readonly id: string; readonly namespace: string }): string =>
  namespace === 'default' ? id : `${id}@${namespace}`;

/** The address of a page of the web interface. @param names - folder and id; none for the first page */
export function pageAddress(where: Where, ...names: readonly string[]): URL {
  const { address, region } = connectionOf(where);
  const url = new URL(address);
  const folder = url.pathname.replace(/\/$/, '');
  if (names.length > 0) url.pathname = [folder, 'ui', ...names.map(encodeURIComponent)].join('/');
  if ((region ?? '') !== '') url.searchParams.set('region', region ?? '');
  return url;
}

/** Opens a page if the user wants it. @param names - as for {@link pageAddress} */
export async function openIfWanted(where: Where, ...names: readonly string[]): Promise<void> {
  if (where.flags.ui === true) await openPage(where.io, pageAddress(where, ...names));
}

export async function openPage(io: CliIo, { href }: URL): Promise<void> {
  try {
    await io.openPage(href);
  } catch (error) {
    throw new Error(`Error opening URL: ${errorMessage(error)}`, { cause: error });
  }
}
