/** Addresses of Nomad's web interface whose contents are part of another page here. */
const MOVED: readonly (readonly [from: RegExp, to: string])[] = [
  [/^\/jobs\/([^/]+)\/(allocations|definition|deployments|evaluations|versions)\/?$/, '/jobs/$1?tab=$2'],
  [/^\/jobs\/([^/]+)\/clients\/?$/, '/jobs/$1?tab=allocations'],
  [/^\/jobs\/([^/]+)\/.+/, '/jobs/$1'],
  [/^\/allocations\/([^/]+)\/fs(\/.*)?$/, '/allocations/$1?tab=files'],
  [/^\/allocations\/([^/]+)\/([^/]+)(\/.*)?$/, '/allocations/$1?log=$2'],
  [/^\/clients\/([^/]+)\/monitor$/, '/agent?of=node:$1'],
  [/^\/servers\/([^/]+)\/monitor$/, '/agent?of=server:$1'],
  [/^\/servers\/.+/, '/servers'],
  [/^\/(?:csi|storage)\/plugins\/?$/, '/storage?tab=plugins'],
  [/^\/(?:csi|storage)\/plugins\/([^/]+)(\/.*)?$/, '/storage/plugins/$1'],
  [/^\/csi\/volumes\/([^/]+)$/, '/storage/volumes/csi/$1'],
  [/^\/csi(\/volumes)?\/?$/, '/storage?tab=csi'],
  [/^\/administration\/namespaces(\/.*)?$/, '/namespaces'],
  [/^\/(settings|administration)(\/.*)?$/, '/access'],
];

/** Where the console shows what Nomad's web interface has at an address. @returns `undefined` if it has no such page */
export function consolePathOf(path: string): string | undefined {
  const [from, to = ''] = MOVED.find(([each]) => each.test(path)) ?? [];
  return from === undefined ? undefined : path.replace(from, to);
}
