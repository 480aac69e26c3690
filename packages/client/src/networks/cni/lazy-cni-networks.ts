import { listNames } from '../../host/text-reader.js';
import type { CniNetworks, CniNetworksDeps, CniOptions } from './cni-port.js';

/** Loads the implementation only on a node that has, or is about to have, a group in a CNI network. */
export function lazyCniNetworks(options: CniOptions | undefined, deps: CniNetworksDeps): CniNetworks {
  let loaded: Promise<CniNetworks> | undefined;
  const load = (): Promise<CniNetworks> =>
    (loaded ??= import('./cni-attachments.js').then(({ CniAttachments }) => new CniAttachments(options, deps)));
  const loadIfUsed = async (): Promise<CniNetworks | undefined> => {
    if (loaded !== undefined || deps.records === undefined) return loaded;
    return (await listNames(deps.records).catch(() => [])).length === 0 ? loaded : load();
  };
  return {
    attach: async (request) => (await load()).attach(request),
    detach: async (allocId) => (await loadIfUsed())?.detach(allocId),
    detachOthers: async (isKnown) => (await loadIfUsed())?.detachOthers(isKnown),
  };
}
