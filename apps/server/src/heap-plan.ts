export interface ProcessStart {
  /** The arguments after `steppe`. */
  readonly args: readonly string[];
  /** Whether the operator has chosen a heap limit. */
  readonly hasOwnLimit: boolean;
  /** Memory of the machine, or the limit of the process's cgroup if that is lower. */
  readonly memoryBytes: number;
  /** The heap limit that Node.js has chosen. */
  readonly limitBytes: number;
}

/** The rest is for buffers, scheduler threads and etcd. Node.js takes the same share, but at most 2 or 4 GiB. */
const HEAP_SHARE = 0.5;
/** A smaller gain is not worth starting Node.js again. */
const MIN_GAIN = 1.25;

/** The heap limit in MiB with which an agent should start again; `undefined` if it should keep the one it has. */
export function largerHeapMib({ args, hasOwnLimit, memoryBytes, limitBytes }: ProcessStart): number | undefined {
  const isDevelopment = args.some((arg) => /^--?dev(=true)?$/.test(arg));
  // Inherited descriptors are closed when a process replaces its program.
  const readsDescriptor = args.some((arg) => /\/(dev|proc\/self)\/fd\//.test(arg));
  if (hasOwnLimit || isDevelopment || readsDescriptor) return undefined;
  const wantedBytes = HEAP_SHARE * memoryBytes;
  return wantedBytes >= MIN_GAIN * limitBytes ? Math.floor(wantedBytes / 2 ** 20) : undefined;
}
