import type { Hcl1Object } from '@steppe/hcl';

/** Nomad accepts and ignores these keys at the top level. The values say where they belong. */
const MISPLACED: ReadonlyMap<string, string> = new Map([
  ['retry_join', 'server.server_join or client.server_join'],
  ['start_join', 'server.server_join'],
  ['server_join', 'server or client'],
  ['enabled_schedulers', 'server'],
  ...['servers', 'options', 'meta', 'chroot_env'].map((key) => [key, 'client'] as const),
]);

/** Drops them with a warning, so that a file which works on Nomad still starts an agent. */
export function withoutMisplacedKeys(document: Hcl1Object, warn: (warning: string) => void): Hcl1Object {
  const entries = document.entries.filter(({ key, at }) => {
    const home = MISPLACED.get(key.toLowerCase());
    if (home !== undefined) warn(`${key} has no effect at the top level, and belongs in ${home} (line ${at.line})`);
    return home === undefined;
  });
  return { ...document, entries };
}
