import type { RunProgram } from '../../host/run-program.js';

const SSH_PORT = 22;

/** The ports on which this machine accepts SSH, or would after a restart of sshd. Never rejects. */
export async function findSshPorts(run: RunProgram): Promise<ReadonlySet<number>> {
  const query = (program: string, ...args: readonly string[]): Promise<string> => run(program, args).catch(() => '');
  const [sockets, settings, units] = await Promise.all([
    query('ss', '-Hltnp'),
    query('sshd', '-T'),
    // With socket activation, sshd does not run before the first connection.
    query('systemctl', 'show', '--property=Listen', 'ssh.socket', 'sshd.socket'),
  ]);
  const found = [
    ...sockets.split('\n').flatMap((line) => (line.includes('("sshd",') ? [...line.matchAll(/:(\d+) /g)] : [])),
    ...settings.matchAll(/^listenaddress \S+:(\d+)/gm),
    ...units.matchAll(/:(\d+) \(Stream\)/g),
  ];
  return new Set([SSH_PORT, ...found.map(([, port]) => Number(port))]);
}
