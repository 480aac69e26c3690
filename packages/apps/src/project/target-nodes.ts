import { UnexpectedResponse, type ApiClient, type NodeListStub } from '@steppe/api';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import satisfies from 'semver/functions/satisfies.js';
import * as v from 'valibot';
import { appError } from '../errors.js';
import { isFor, runsOn, type Binary, type NativeModule } from './native-modules.js';
import type { Package } from './packages.js';

/** The platform of a node costs a request. */
const MAX_SAMPLED = 32;
const MAX_NAMED = 3;
const DEV_AGENT = v.object({ config: v.object({ DevMode: v.literal(true) }) });

type Warn = (text: string) => void;

export interface Targets {
  readonly isolation: string;
  /** The ready nodes that have this isolation; none if the token may not list nodes. */
  readonly nodes: readonly NodeListStub[];
}

/** Without a choice of the user, only a development agent runs a service outside of the sandbox. */
export async function findTargets(client: ApiClient, chosen: string | undefined, warn: Warn): Promise<Targets> {
  const isolation = chosen ?? 'sandbox';
  const all = await client.get('/v1/nodes', {}).catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 403) return undefined;
    throw error;
  });
  if (all === undefined) return { isolation, nodes: [] };
  const ready = all.filter((node) => node.Status === 'ready' && node.SchedulingEligibility === 'eligible');
  if (ready.length === 0)
    throw appError('APP_REFUSED', 'The region has no node that is ready and eligible; see `steppe node status`.');
  const having = (mode: string): readonly NodeListStub[] =>
    ready.filter(({ Drivers }) => Drivers['node']?.Attributes?.['driver.node.isolation']?.split(',').includes(mode));
  if (having(isolation).length > 0) return { isolation, nodes: having(isolation) };
  if (isolation !== 'sandbox')
    throw appError('APP_REFUSED', `No node allows the isolation "${isolation}"; use -isolation=sandbox.`);
  const nodes = having('process');
  const self = await client.get('/v1/agent/self', {}).catch(() => undefined);
  if (chosen === undefined && nodes.length > 0 && tryDecodeValue(DEV_AGENT, self) !== undefined) {
    warn('this development agent has no sandbox, so the service runs as its user, without isolation');
    return { isolation: 'process', nodes };
  }
  const advice =
    nodes.length > 0 ? [" With -isolation=process, the service runs as the agent's user, without isolation."] : [];
  throw appError(
    'APP_REFUSED',
    `No node has the sandbox of the node driver. ${[...causesOf(ready), ...advice].join('')}`,
  );
}

/** One sentence for each cause, with the first nodes that have it. */
function causesOf(nodes: readonly NodeListStub[]): readonly string[] {
  const byCause = new Map<string, string[]>();
  for (const node of nodes) {
    const cause = causeOf(node);
    byCause.set(cause, [...(byCause.get(cause) ?? []).slice(0, MAX_NAMED - 1), node.Name]);
  }
  return Array.from(byCause, ([cause, names], at) => `${at === 0 ? '' : ' '}On ${names.join(', ')}: ${cause}.`);
}

function causeOf({ Drivers }: NodeListStub): string {
  const driver = Drivers['node'];
  if (driver === undefined) {
    return 'the driver is switched off. Remove "node" from the client option driver.denylist, where the `join` of 0.2.0 has put it, or add it to driver.allowlist; set allowed_isolation = ["sandbox"] in the config of plugin "node"; and restart the agent';
  }
  if (!driver.Detected) return driver.HealthDescription;
  if (driver.Attributes?.['driver.node.isolation'] === undefined)
    return 'the agent is older than the sandbox; upgrade it';
  return 'the sandbox needs Linux, cgroups, a Steppe agent that runs as root, and a place in allowed_isolation of plugin "node"';
}

export const knowsRun = ({ Drivers }: NodeListStub): boolean =>
  Drivers['node']?.Attributes?.['driver.node.run'] !== undefined;

/** The targets whose driver knows the setting `run`. */
export function withRunSetting({ isolation, nodes }: Targets): Targets {
  const able = nodes.filter(knowsRun);
  if (able.length > 0 || nodes.length === 0) return { isolation, nodes: able };
  throw appError(
    'APP_REFUSED',
    'No node knows the setting run, which needs Steppe 0.4.0. Upgrade a node, or pass -run="".',
  );
}

/**
 * Names the native modules that some nodes cannot load. That is no error, because many packages have a fallback.
 * @returns the platform to constrain the job to, if only some of the nodes can load all modules
 */
export async function checkPlatforms(
  client: ApiClient,
  { isolation, nodes }: Targets,
  { modules, warn }: { readonly modules: readonly NativeModule[]; readonly warn: Warn },
): Promise<string | undefined> {
  if (modules.length === 0) return undefined;
  const sampled = await Promise.all(
    nodes.slice(0, MAX_SAMPLED).map(({ ID }) => client.get('/v1/node/{id}', { id: ID })),
  );
  const platforms = new Set(
    sampled.map(({ Attributes }) => `${Attributes?.['kernel.name']}/${Attributes?.['cpu.arch']}`),
  );
  if (platforms.size === 0) platforms.add(isolation === 'sandbox' ? 'linux/*' : '*/*');
  for (const module of modules) {
    const others = [...platforms].filter((platform) => !runsOn(module, platform));
    const subject = `the native module ${module.name} is built for ${[...new Set(module.binaries.map(({ platform }) => platform))].join(', ')}`;
    if (others.length > 0) warn(`${subject}, and will not load on nodes with ${others.join(', ')}`);
    else if (nodes.length === 0) warn(`${subject}; the platforms of the nodes could not be read`);
    for (const problem of new Set(sampled.flatMap(({ Attributes }) => findMismatch(module, Attributes ?? {}) ?? [])))
      warn(`the native module ${module.name} ${problem}`);
  }
  const fitting = [...platforms].filter((platform) => modules.every((module) => runsOn(module, platform))).toSorted();
  if (fitting.length === platforms.size) return undefined;
  warn(
    fitting.length === 0
      ? 'if the service needs these modules, install and deploy on the platform of the nodes, for example in CI'
      : `the service will run only on nodes with ${fitting[0]}`,
  );
  return fitting[0];
}

/** The major versions of Node.js, by `process.versions.modules`. */
const MAJORS: Readonly<Record<number, number>> = {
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

/** Why a node of the right platform cannot load a module, with the remedy. */
function findMismatch({ binaries }: NativeModule, attributes: Readonly<Record<string, string>>): string | undefined {
  const candidates = binaries.filter((each) => isFor(each, `${attributes['kernel.name']}/${attributes['cpu.arch']}`));
  const major = Number.parseInt(attributes['driver.node.version'] ?? '', 10);
  // Nodes of 0.3.0 report neither attribute.
  const abi = Number(
    attributes['driver.node.modules'] ?? Object.keys(MAJORS).find((key) => MAJORS[Number(key)] === major),
  );
  const libc = attributes['driver.node.libc'] ?? (attributes['os.name'] === 'alpine' ? 'musl' : 'glibc');
  const minor = (text: string): number => Number(text.split('.')[1] ?? Infinity);
  const hasLibc = ({ libc: needed }: Binary): boolean =>
    needed === undefined || (needed.split(' ')[0] === libc.split(' ')[0] && minor(needed) <= minor(libc));
  const linked = candidates.filter(hasLibc);
  const [first] = linked.length === 0 ? candidates : linked;
  if (first === undefined || linked.some((each) => each.abi === undefined || each.abi === abi || Number.isNaN(abi)))
    return undefined;
  if (linked.length === 0)
    return `needs ${first.libc}, and will not load on nodes with ${libc}. Install and deploy on a machine with ${libc}, for example in CI`;
  const built = MAJORS[first.abi ?? 0] ?? `with the module version ${first.abi}`;
  return `is built for Node.js ${built}, and will not load on nodes with Node.js ${major}. Switch to Node.js ${major}, and install the dependencies again`;
}

/** Warns about nodes whose Node.js is outside the project's `engines`. */
export function checkEngine({ manifest }: Package, { nodes }: Targets, warn: Warn): void {
  const range = manifest.engines['node'] ?? '';
  const versions = new Set(nodes.flatMap(({ Drivers }) => Drivers['node']?.Attributes?.['driver.node.version'] ?? []));
  const others = [...versions].filter((version) => !satisfies(version, range, { includePrerelease: true }));
  if (others.length > 0) warn(`package.json asks for Node.js ${range}, but nodes run ${others.join(', ')}`);
}
