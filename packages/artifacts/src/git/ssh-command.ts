import { shellQuote } from '@steppe/runtime/internal';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CREDENTIALS_HINT, type CredentialHosts } from '../source/credential-hosts.js';
import { readGitConfig } from './run-git.js';

/** Nobody can answer a prompt, and ssh exits if it cannot create the socket of a shared connection. */
const DEFAULT_COMMAND = 'ssh -o BatchMode=yes -o ControlPath=none';

/** The ssh settings that locate and verify a server, without any that send credentials. */
const SERVER_SETTINGS = 'hostname|port|user|hostkeyalias|stricthostkeychecking|(user|global)knownhostsfile';

interface SshOptions {
  readonly privateDirectory: string;
  readonly hosts: CredentialHosts;
}

/**
 * Creates the variables with which git runs ssh: the node's own command, if it has one, with the job's key.
 * @param key - a private key in base64
 */
export async function createSshVariables(
  key: string | undefined,
  { privateDirectory, hosts }: SshOptions,
): Promise<Readonly<Record<string, string>>> {
  const own = process.env['GIT_SSH_COMMAND'] || (await readConfiguredCommand(privateDirectory));
  const program = key ? undefined : process.env['GIT_SSH'];
  const identity = key ? ` -i ${shellQuote(writeKey(key, privateDirectory))}` : '';
  const command = `${own || (program ? shellQuote(program) : DEFAULT_COMMAND)}${identity}`;
  if (!hosts.isRestricted) return { GIT_SSH_COMMAND: command };
  const script = join(privateDirectory, 'ssh');
  writeFileSync(script, restrictingScript(command, identity, hosts));
  return { GIT_SSH_COMMAND: `sh ${shellQuote(script)}`, GIT_SSH_VARIANT: 'ssh' };
}

function writeKey(key: string, directory: string): string {
  const text = Buffer.from(key, 'base64').toString('latin1');
  if (!text.includes('PRIVATE KEY')) throw new Error('sshkey is not a private key in base64');
  const file = join(directory, 'key');
  // ssh rejects a key without its last line break, which variables often lose.
  writeFileSync(file, `${text.trimEnd()}\n`, { mode: 0o600, flag: 'wx' });
  return file;
}

/**
 * Decides for each connection, because submodules have their own hosts. git ends the arguments with
 * `[-p PORT] [USER@]HOST COMMAND`. No option of ssh removes a configured key, so unlisted hosts get a new configuration.
 */
const restrictingScript = (command: string, identity: string, { pattern }: CredentialHosts): string => `
port= host= last=
for argument; do
  if [ "$last" = -p ] && [ "$argument" != 22 ]; then port=:$argument; fi
  host=\${last##*@} last=$argument
done
case $host in
  *[!A-Za-z0-9_.:-]*) echo 'invalid host' >&2; exit 1 ;;
  *:*) host=[$host] ;;
esac
if echo "ssh://$host$port" | grep -Eiq ${shellQuote(pattern)}; then
  ${command} "$@"
elif ${identity !== ''}; then
  ${command} -G -T "$@" </dev/null | grep -E '^(${SERVER_SETTINGS}) ' >"$0.$$"
  exec ${DEFAULT_COMMAND} -F "$0.$$" -o IdentitiesOnly=yes -o IdentityAgent=none${identity} "$@"
else
  echo "the artifact has no sshkey, and ${CREDENTIALS_HINT} $host$port" >&2
  exit 1
fi
`;

/** Empty if there is none. */
const readConfiguredCommand = async (directory: string): Promise<string> =>
  (await readGitConfig(directory, '--get', 'core.sshCommand').catch(() => '')).trim();
