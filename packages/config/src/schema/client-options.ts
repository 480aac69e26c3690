/** Each list has a current and a legacy name; the first that is set wins. */
const LISTS: readonly (readonly [current: string, older: string])[] = [
  ['driver.allowlist', 'driver.whitelist'],
  ['driver.denylist', 'driver.blacklist'],
  ['fingerprint.allowlist', 'fingerprint.whitelist'],
  ['fingerprint.denylist', 'fingerprint.blacklist'],
  ['user.denylist', 'user.blacklist'],
  ['env.denylist', 'env.blacklist'],
  ['docker.caps.allowlist', 'docker.caps.whitelist'],
];

/** The keys of `client { options { … } }` that have an effect. */
export const CLIENT_OPTIONS: ReadonlySet<string> = new Set([
  ...LISTS.flat(),
  'driver.forget_tasks',
  'env.allowlist',
  'user.checked_drivers',
  'alloc_dir.mounts',
  'network.own_address',
  'driver.raw_exec.enable',
  'secret.restart_on_expiry',
  'secret_programs.check_owner',
  'secret_programs.env.allowlist',
  'docker.endpoint',
  'docker.auth.config',
  'docker.auth.helper',
  'docker.tls.cert',
  'docker.tls.key',
  'docker.tls.ca',
  'docker.cleanup.image',
  'docker.cleanup.image.delay',
  'docker.cleanup.container',
  'docker.volumes.enabled',
  'docker.volumes.selinuxlabel',
  'docker.privileged.enabled',
]);

/** The current name of an option that has been renamed. */
export const currentOptionName = (key: string): string | undefined => LISTS.find(([, older]) => older === key)?.[0];
