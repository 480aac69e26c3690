import { posix } from 'node:path';
import type { AgentConfig } from '../schema/agent-schema.js';

/** Directories that the `exec` driver mounts itself. */
const OWN_DIRECTORY = /^\/(alloc|local|secrets|tmp|proc|dev|sys)(\/|$)/;

/** Warns about settings that restrict tasks less than their author probably expects. */
export function taskOptionWarnings({ client: { options, chrootEnv } }: AgentConfig): readonly string[] {
  const warnings: string[] = [];
  for (const key of ['alloc_dir.mounts', 'network.own_address']) {
    const { [key]: value = 'true' } = options;
    if (!['true', 'false'].includes(value))
      warnings.push(`${key} must be "true" or "false", so ${JSON.stringify(value)} counts as "true".`);
  }
  const { 'user.checked_drivers': drivers = 'exec' } = options;
  if (!drivers.split(',').some((name) => name.trim() === 'exec')) {
    warnings.push('user.checked_drivers does not name "exec", so its tasks can run as root.');
  }
  if ((options['env.denylist'] ?? options['env.blacklist'])?.includes('*') === true) {
    warnings.push('env.denylist takes exact names, so a name with "*" hides nothing.');
  }
  for (const target of Object.values(chrootEnv).filter((each) => OWN_DIRECTORY.test(posix.resolve('/', each)))) {
    warnings.push(`The target ${JSON.stringify(target)} of chroot_env has no effect: each task has its own.`);
  }
  return warnings.map((warning) => `WARNING: ${warning}`);
}
