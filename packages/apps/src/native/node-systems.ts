import type { ApiClient } from '@steppe/api';
import type { Targets } from '../project/target-nodes.js';
import type { AppState } from '../record/app-state.js';

/** What decides whether a node can load a binary. */
export interface NodeSystem {
  /** Such as `linux/amd64`, in the terms of the attributes `kernel.name` and `cpu.arch`. */
  readonly platform: string;
  /** `musl`, or `glibc` with its version if that is known. */
  readonly libc: string;
  /** The version of the Node.js that runs the app. */
  readonly version: string;
  /** Its `process.versions.modules`. */
  readonly abi: number | undefined;
}

export const USUAL_PLATFORMS: readonly string[] = ['linux/amd64', 'linux/arm64'];
/** The platform of a node costs a request. */
const MAX_SAMPLED = 32;
const NPM_NAMES: Readonly<Record<string, string>> = { win32: 'windows', x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };
/** The major versions of Node.js, by `process.versions.modules`. */
export const MAJORS: Readonly<Record<number, number>> = {
  93: 16,
  108: 18,
  115: 20,
  120: 21,
  127: 22,
  131: 23,
  137: 24,
  141: 25,
  147: 26,
};

/** The name that nodes have for a system or a processor of npm. */
export const attributeName = (name: string): string => NPM_NAMES[name] ?? name;

export const libcFamily = (libc: string): string => (libc === 'musl' ? 'musl' : 'glibc');

export const libcMinor = (libc: string): number => Number(libc.split('.')[1] ?? Number.MAX_SAFE_INTEGER);

export function abiOfVersion(version: string): number | undefined {
  const found = Object.keys(MAJORS).find((key) => MAJORS[Number(key)] === Number.parseInt(version, 10));
  return found === undefined ? undefined : Number(found);
}

/** One for each node on which the app can run. The platform that it has, or else the most common one, comes first. */
export async function readSystems(
  client: ApiClient,
  { nodes }: Targets,
  app: AppState,
): Promise<readonly NodeSystem[]> {
  const mounted = (app.volumes ?? []).filter(({ Name }) =>
    app.spec?.runtime.volumes.some(({ source }) => source === Name),
  );
  const hasVolume = (id: string): number => Number(mounted.some(({ NodeID }) => NodeID === id));
  const ids = nodes.map(({ ID }) => ID).toSorted((a, b) => hasVolume(b) - hasVolume(a));
  const systems = await Promise.all(
    ids.slice(0, MAX_SAMPLED).map(async (id) => {
      const attributes = (await client.get('/v1/node/{id}', { id })).Attributes ?? {};
      const version = attributes['driver.node.version'] ?? '';
      return {
        id,
        platform: `${attributes['kernel.name']}/${attributes['cpu.arch']}`,
        version,
        libc: attributes['driver.node.libc'] ?? 'glibc',
        abi: Number(attributes['driver.node.modules']) || undefined,
      };
    }),
  );
  const rank = ({ platform, libc }: NodeSystem): number =>
    (platform === app.spec?.runtime.platform ? MAX_SAMPLED : 0) +
    systems.filter((each) => each.platform === platform && libcFamily(each.libc) === libcFamily(libc)).length;
  return systems.toSorted(
    (a, b) => hasVolume(b.id) - hasVolume(a.id) || rank(b) - rank(a) || a.platform.localeCompare(b.platform),
  );
}

/** For nodes that the token may not read. */
export const assumedSystem = (platform: string): NodeSystem => ({
  platform,
  libc: 'glibc',
  version: '',
  abi: undefined,
});
