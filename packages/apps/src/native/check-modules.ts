import { hasLibc, isFor, loadsOn, runsOn, type NativeModule } from './native-modules.js';
import { MAJORS, USUAL_PLATFORMS, type NodeSystem } from './node-systems.js';

interface Verdict {
  readonly warnings: readonly string[];
  /** The platform to constrain the job to, if only some of the nodes can load all modules. */
  readonly platform: string | undefined;
}

/** Names the native modules that some nodes cannot load. That is no error, because many packages have a fallback. */
export function checkModules(
  modules: readonly NativeModule[],
  systems: readonly NodeSystem[],
  isolation: string,
): Verdict {
  const warnings = new Set<string>();
  const platforms = new Set(systems.map(({ platform }) => platform));
  if (platforms.size === 0) platforms.add(isolation === 'sandbox' ? 'linux/*' : '*/*');
  for (const module of modules) {
    const others = [...platforms].filter((platform) => !runsOn(module, platform));
    const built = [...new Set(module.binaries.map(({ platform }) => platform))].join(', ');
    const subject = `the native module ${module.name} is ${built === '' ? 'not built' : `built for ${built}`}`;
    if (others.length > 0) warnings.add(`${subject}, and will not load on nodes with ${others.join(', ')}`);
    else if (systems.length === 0 && !USUAL_PLATFORMS.every((platform) => runsOn(module, platform)))
      warnings.add(`${subject}; the platforms of the nodes could not be read`);
    for (const problem of systems.flatMap((system) => findMismatch(module, system) ?? []))
      warnings.add(`the native module ${module.name} ${problem}`);
  }
  const fitting = [...platforms].filter((platform) => modules.every((module) => runsOn(module, platform))).toSorted();
  if (fitting.length === platforms.size) return { warnings: [...warnings], platform: undefined };
  warnings.add(
    fitting.length === 0
      ? 'if the service needs these modules, install them with their scripts and deploy on the platform of the nodes, for example in CI'
      : `the service will run only on nodes with ${fitting[0]}`,
  );
  return { warnings: [...warnings], platform: fitting[0] };
}

/** Why a node of the right platform cannot load a module, with the remedy. */
function findMismatch(module: NativeModule, system: NodeSystem): string | undefined {
  const { platform, libc, version } = system;
  const candidates = module.binaries.filter((each) => isFor(each, platform));
  const linked = candidates.filter((each) => hasLibc(each, libc));
  const [first] = linked.length === 0 ? candidates : linked;
  if (first === undefined || loadsOn(module, system)) return undefined;
  if (linked.length === 0)
    return `needs ${first.libc}, and will not load on nodes with ${libc}. Install and deploy on a machine with ${libc}, for example in CI`;
  const built = MAJORS[first.abi ?? 0] ?? `with the module version ${first.abi}`;
  const major = Number.parseInt(version, 10);
  return `is built for Node.js ${built}, and will not load on nodes with Node.js ${major}. Switch to Node.js ${major}, and install the dependencies again`;
}
