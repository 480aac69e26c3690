import { captureProgram } from '@steppe/runtime/internal';

const VERSION_TIMEOUT_MS = 10_000;

/**
 * etcd's environment. It inherits nothing from the agent: etcd would read settings from them, and secrets do not belong
 * there.
 * @param version - `undefined` if it is not known yet
 */
export function etcdEnvironment(version: string | undefined, arch: string = process.arch): Record<string, string> {
  // Without this variable, etcd's own arm64 builds of 3.4 exit, even for `--version`. Later versions warn about the variable.
  const needsConsent = arch === 'arm64' && (version === undefined || version.startsWith('3.4.'));
  return needsConsent ? { ETCD_UNSUPPORTED_ARCH: arch } : {};
}

/** Runs `--version`; `unknown` if the binary is not etcd. @throws an `Error` if it cannot be run */
export async function readEtcdVersion(program: string): Promise<string> {
  const options = { env: etcdEnvironment(undefined), timeoutMs: VERSION_TIMEOUT_MS };
  const { stdout, stderr, failure } = await captureProgram(program, ['--version'], options).catch((error: Error) => {
    throw Object.assign(error, { message: `${program} --version: ${error.message}` });
  });
  if (failure !== undefined) throw new Error(`${program} --version: ${stderr || failure}`);
  return /etcd Version: (\d+\.\d+\S*)/.exec(stdout.toString())?.[1] ?? 'unknown';
}
