import type { Environment } from '@steppe/runtime/internal';
import { downloadCache, packageFetcher, type FileTree } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import type { Installation } from '../project/packages.js';
import type { Release } from '../project/release.js';
import type { Targets } from '../project/target-nodes.js';
import type { Runtime, Strings } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { findCompilable, needsCompiling, planCompilation, systemsLike, type Compilation } from './compilation.js';
import { checkModules } from './check-modules.js';
import { findNativeModules, runsOn } from './native-modules.js';
import { listNodeGyp } from './node-gyp.js';
import { assumedSystem, libcFamily, readSystems, USUAL_PLATFORMS, type NodeSystem } from './node-systems.js';
import type { OwnNode } from './own-node.js';
import { exchangePackages, fits } from './platform-packages.js';
import { choosePrebuilt, originalFinder } from './prebuilt-binaries.js';
import { ReleaseFiles } from './release-files.js';

/** The constraints of a job. */
export type Placement = Pick<Runtime, 'platform' | 'libc' | 'abi'>;

/** The modules that a node compiles for a release. */
export interface Compiling {
  readonly compilations: readonly Compilation[];
  readonly system: NodeSystem;
  /** Where they are compiled. */
  readonly placement: Placement;
  /** Where the app runs if any of them succeeds. */
  readonly appPlacement: Placement;
  readonly env: Strings;
  /** The directory in which this machine records the compile jobs that it has started. */
  readonly cache: string;
  listTools(): Promise<FileTree>;
}

interface FittedRelease {
  readonly release: Release;
  readonly placement: Placement;
  readonly warnings: readonly string[];
  readonly compiling?: Compiling | undefined;
}

interface Subject {
  readonly app: AppState;
  /** With the dependencies that a self-contained release lacks. */
  readonly installation: Installation;
  readonly targets: Targets;
  readonly node: OwnNode | undefined;
  readonly isStaged: boolean;
  readonly environment: Environment;
}

const FETCHED = 'platform-packages';
/** These tell install scripts whether and where to download binaries and headers. */
const SCRIPT_SETTING = /^npm_config_(?:build_from_source|disturl|\w{1,100}_binary_host(?:_mirror)?)$/;

/** Fits the native modules of a release to the nodes. It only reads from the region. */
export async function fitRelease(session: Session, release: Release, subject: Subject): Promise<FittedRelease> {
  const { app, installation, targets, node, environment } = subject;
  const files = new ReleaseFiles(release);
  const ofNode = node && { platform: node.systems[0].platform, libc: libcFamily(node.systems[0].libc) };
  const findOriginal = originalFinder(installation);
  const before = findNativeModules(files);
  const hasOptional = [...files.packages.values()].some(
    ({ manifest }) => Object.keys(manifest.optionalDependencies).length > 0,
  );
  if (before.length === 0 && !hasOptional && findCompilable(files, before, findOriginal).length === 0)
    return { release, placement: ofNode ?? {}, warnings: [] };

  const systems = node?.systems ?? (await readSystems(session.client, targets, app));
  const isGuessed =
    systems.length === 0 && targets.isolation === 'sandbox' && !before.every((each) => runsOn(each, 'linux/*'));
  const fetchPackage = packageFetcher(installation.project, { ...session, environment });
  const wanted = isGuessed ? USUAL_PLATFORMS.map(assumedSystem) : systems;
  // They change rarely, but a job file of the user's would not name a further part.
  const part = subject.isStaged ? 'app' : FETCHED;
  const failures = await exchangePackages({ files, systems: wanted, fetchPackage, part }, installation);
  const hasFetched = app.spec?.runtime.artifacts.some(({ source }) => source.endsWith(`/${FETCHED}.tar.gz`)) === true;
  // An outage of the registry must not replace a release that works.
  if (failures.length > 0 && hasFetched && !files.release.parts.has(part))
    throw appError('APP_DOWNLOAD_FAILED', `Nothing was deployed, because ${failures.join('; ')}`);
  choosePrebuilt(files, wanted, findOriginal);

  const modules = findNativeModules(files);
  const compilable = findCompilable(files, modules, findOriginal).filter(({ original }) =>
    systems.every((each) => fits(original, each)),
  );
  const lackedBy = (system: NodeSystem) => compilable.filter((each) => needsCompiling(files, each, system));
  const others = modules.filter(({ directory }) => !compilable.some((each) => each.directory === directory));
  // Nodes that can load everything as it is are preferred.
  const able = systems.filter(({ platform }) => others.every((each) => runsOn(each, platform)));
  const best = able.find((each) => lackedBy(each).length === 0) ?? able[0] ?? systems[0];
  const like = best === undefined ? [] : systemsLike(best, systems);
  const [system] = like;
  const lacking = system === undefined ? [] : lackedBy(system);
  const compiles = system !== undefined && lacking.length > 0 && targets.isolation === 'sandbox' && !subject.isStaged;
  const unsettled = compilable.filter((each) =>
    systems.length === 0
      ? each.binaries.length > 0
      : !compiles && systems.some((one) => needsCompiling(files, each, one)),
  );
  const verdict = checkModules([...others, ...unsettled], systems, targets.isolation);
  const fitted = { placement: ofNode ?? { platform: verdict.platform }, warnings: [...failures, ...verdict.warnings] };
  if (!compiles) return { ...fitted, release: files.release };

  const { platform, libc, abi, version } = system;
  const differs = (select: (each: NodeSystem) => unknown): boolean =>
    systems.some((each) => each.platform === platform && select(each) !== select(system));
  const appPlacement = ofNode ?? {
    platform,
    libc: differs((each) => libcFamily(each.libc)) ? libcFamily(libc) : undefined,
    abi: differs((each) => each.abi) ? abi?.toString() : undefined,
  };
  // The job would show the password in an address.
  const settings = Object.entries(environment).flatMap(([name, value = '']) =>
    SCRIPT_SETTING.test(name) && !value.includes('@') ? [[name, value] as const] : [],
  );
  const compiling = {
    compilations: lacking.map((module) => planCompilation(files, module, system)),
    system,
    appPlacement,
    placement: { ...appPlacement, ...(differs((each) => each.libc) && { libc }) },
    env: Object.fromEntries(settings),
    cache: downloadCache('compilations', environment),
    listTools: () => listNodeGyp(version, environment, fetchPackage),
  };
  return { ...fitted, release: files.release, compiling };
}
