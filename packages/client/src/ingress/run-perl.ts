import { captureProgram } from '@steppe/runtime/internal';
import { TOOL_PATH, toolPath } from '../host/system-tools.js';

/** The system calls whose numbers depend on the architecture. */
const CALLS: Readonly<Record<string, string>> = { x64: '321, 55', arm64: '280, 209' };

/** `network_of` gives the cookie that identifies the network namespace of a socket, and `$network` is the agent's. */
const PRELUDE = String.raw`
sub network_of {
  my ($cookie, $size) = (pack('x8'), pack 'L', 8);
  syscall($GETSOCKOPT, fileno $_[0], 1, 71, $cookie, $size) == 0 or die "it needs Linux 5.14 or newer\n";
  $cookie
}
socket PROBE, 1, 1, 0 or die "socket: $!\n";
my $network = network_of \*PROBE;`;

/**
 * Runs a script that makes the system calls that Node.js cannot.
 * @param input - its stdin, which other users cannot read
 * @returns its stdout. @throws an `Error` that says why it has failed
 */
export async function runPerl(script: string, args: readonly string[], input: string): Promise<string> {
  const calls = CALLS[process.arch];
  if (process.platform !== 'linux' || calls === undefined) throw new Error('it needs Linux on x86-64 or ARM64');
  if (process.getuid?.() !== 0) throw new Error('the agent is not root');
  const words = ['-f', '-e', `my ($BPF, $GETSOCKOPT) = (${calls});${PRELUDE}${script}`, '--', ...args];
  const options = { env: { PATH: TOOL_PATH }, timeoutMs: 30_000, input };
  const { stdout, stderr, failure } = await captureProgram(toolPath('perl'), words, options);
  if (failure !== undefined) throw new Error(stderr.trim() || failure);
  return stdout.toString();
}
