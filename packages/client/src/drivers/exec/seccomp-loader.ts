import { runProgram } from '../../host/run-program.js';
import { toolPath } from '../../host/system-tools.js';
import type { ExecOptions } from './exec-options.js';
import { seccompCall, seccompFilter } from './seccomp-filter.js';

type SeccompMode = NonNullable<ExecOptions['seccomp']>;

/**
 * Node.js cannot make the system call, and Perl needs no module for it. The flag 4, `SPEC_ALLOW`, keeps kernels before
 * 5.16 from slowing the task down with Spectre mitigations. Those before 4.17 refuse the flag.
 */
const LOADER = String.raw`
my $call = int shift;
my ($hex, @command) = @ARGV;
my $filter = pack 'H*', $hex;
my $program = pack 'S x6 P', length($filter) / 8, $filter;
syscall($call, 1, 4, $program) == 0 or syscall($call, 1, 0, $program) == 0 or die "cannot load the seccomp filter: $!\n";
exec { $command[0] } @command or die "cannot run $command[0]: $!\n"`;

/** Gives sandboxes their seccomp filter, if this machine can load one. */
export class SeccompLoader {
  readonly #mode: SeccompMode;
  /** Only success is remembered, so that a transient failure does not turn the filter off for good. */
  #canLoad = false;

  constructor(mode: SeccompMode = 'strict') {
    this.#mode = mode;
  }

  /** Finds the mode that new tasks get. */
  async detect(): Promise<SeccompMode | 'unavailable'> {
    if (this.#mode === 'off' || this.#canLoad) return this.#mode;
    try {
      const [program, ...args] = loaderCommand(this.#mode, []);
      await runProgram(program, [...args, 'true']);
    } catch {
      return 'unavailable';
    }
    this.#canLoad = true;
    return this.#mode;
  }

  /**
   * Command prefix that loads the filter. It comes first in a launcher: there it has none of the job's variables, and
   * as root it need not set `no_new_privs`.
   */
  async buildPrefix(capabilities: readonly string[]): Promise<readonly string[]> {
    const mode = await this.detect();
    return mode === 'off' || mode === 'unavailable' ? [] : loaderCommand(mode, capabilities);
  }
}

/** @throws an `Error` without Perl, and on other architectures */
function loaderCommand(mode: 'default' | 'strict', capabilities: readonly string[]): readonly [string, ...string[]] {
  const { arch } = process;
  if (arch !== 'x64' && arch !== 'arm64') throw new Error(`there is no seccomp filter for ${arch}`);
  const filter = seccompFilter(arch, mode, capabilities);
  return [toolPath('perl'), '-f', '-e', LOADER, `${seccompCall(arch)}`, filter.toString('hex')];
}
