import { abortable } from '@steppe/runtime/internal';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import { listProcesses, portsOf, runsIngress } from './ingress-allocations.js';
import { runPerl } from './run-perl.js';

/**
 * Each line of the input has the processes of a task. For each of their TCP sockets on one of the ports, it prints the
 * number of the line and the port. `/proc/net` omits sockets that are only bound, so it borrows the descriptors, with
 * `pidfd_open` (434) and `pidfd_getfd` (438).
 */
const SEARCH = String.raw`
my %wanted = map { $_ => 1 } @ARGV;
sub names { opendir my $directory, $_[0] or return; grep /^\d/, readdir $directory }
for my $line (<STDIN>) {
  my (@pids, %seen) = split ' ', $line;
  while (my $pid = shift @pids) {
    next if $seen{$pid}++;
    for (names "/proc/$pid/task") { open my $children, '<', "/proc/$pid/task/$_/children" or next; push @pids, split ' ', <$children> }
    open my $process, '<&=', syscall 434, int $pid, 0 or next;
    for my $fd (grep { readlink("/proc/$pid/fd/$_") =~ /^socket:/ } names "/proc/$pid/fd") {
      open my $socket, '<&=', syscall 438, fileno $process, int $fd, 0 or next;
      my ($family, $port) = unpack 'S n', getsockname $socket;
      next unless $wanted{$port} and $family =~ /^(2|10)$/ and unpack('i', getsockopt $socket, 1, 38) =~ /^(6|262)$/;
      print 0 + $number, " $port\n" if network_of($socket) eq $network and not $seen{"port $port"}++;
    }
  }
  $number += 1;
}`;

/**
 * Kills the isolated tasks that took a port of the ingress before it was guarded, unless they declare it. Otherwise a
 * task could wait on every port that the next ingress may get.
 */
export async function evictHolders(
  ports: readonly number[],
  runners: readonly AllocRunner[],
  signal: AbortSignal,
): Promise<void> {
  const suspects = runners
    .filter((runner) => !runsIngress(runner))
    .flatMap((runner) =>
      runner.taskRunners
        .filter(({ name, running }) => running !== undefined && runner.task(name).hasOwnFiles)
        .map((task) => ({ task, running: task.running, declared: portsOf(runner) })),
    );
  if (suspects.length === 0) return;
  const pids = await Promise.all(suspects.map(({ running }) => listProcesses(running).catch(() => [])));
  const found = await runPerl(SEARCH, ports.map(String), pids.map((own) => `${own.join(' ')}\n`).join(''));
  const held = found.split('\n').map((line) => line.split(' ').map(Number));
  const evictions = suspects.map(async ({ task, running, declared }, i) => {
    const [, port] = held.find(([line, value]) => line === i && !declared.includes(value ?? 0)) ?? [];
    if (port === undefined || running === undefined || task.running !== running) return;
    await task.signal('SIGKILL', `Port ${port} belongs to the ingress`);
    await abortable(running.exit, signal);
  });
  await Promise.allSettled(evictions);
}
