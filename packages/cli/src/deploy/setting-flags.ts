import type { PackageSettings } from '@steppe/apps/internal';
import type { FlagTable, FlagValues } from '@steppe/values';

/** Flags whose values last until a later deployment changes them. */
export const SETTING_FLAGS = {
  count: { kind: 'int', usage: 'number of instances; initially 1' },
  cpu: { kind: 'int', usage: 'CPU of an instance in MHz; initially 100' },
  memory: { kind: 'int', usage: 'memory of an instance in MiB; initially 256' },
  port: { kind: 'int', usage: 'static port; initially 0, which gives each instance a free one' },
  'private-port': {
    kind: 'bool',
    usage: "admit only the region's machines to the instances; true for an app that the ingress serves",
  },
  tag: { kind: 'strings', usage: 'tag of the service, as for Traefik; an empty one removes all' },
  'check-path': { kind: 'string', usage: 'path for an HTTP health check; initially empty, for a TCP check' },
  'check-timeout': { kind: 'string', usage: 'time in which the health check should answer; initially 2s' },
  'restart-unhealthy': { kind: 'bool', usage: 'restart an instance whose check keeps failing; true for a new app' },
  'healthy-deadline': { kind: 'string', usage: 'time for a new instance to become healthy; initially 1m' },
  heartbeat: { kind: 'string', usage: 'time for which the app may block its event loop; initially 10s' },
  'stop-timeout': { kind: 'string', usage: 'time between SIGTERM and SIGKILL; initially 30s' },
  canary: { kind: 'bool', usage: 'start a new instance before an old one stops; initially true without -port' },
  isolation: { kind: 'string', usage: 'sandbox, or process to run without isolation; initially sandbox' },
  run: {
    kind: 'string',
    usage:
      'program, function to call the default export, or empty to let the node decide; initially program for most apps',
  },
  node: {
    kind: 'string',
    usage: 'version of Node.js, such as 24, or empty for that of the nodes; initially one that the project allows',
  },
  entry: {
    kind: 'string',
    value: 'file',
    usage: 'module to run, or directory of a site; initially empty, for what the project names or builds',
  },
  legacy: {
    kind: 'bool',
    usage: 'no longer a setting: true is refused, and false has no effect',
  },
} as const satisfies FlagTable;

const KEYS: Readonly<Record<string, keyof PackageSettings>> = {
  tag: 'tags',
  'private-port': 'privatePort',
  'check-path': 'checkPath',
  'check-timeout': 'checkTimeout',
  'restart-unhealthy': 'restartUnhealthy',
  'healthy-deadline': 'healthyDeadline',
  'stop-timeout': 'stopTimeout',
};

/** Converts the flags to settings, with the keys that `package.json` uses. */
export const settingsOfFlags = (flags: FlagValues<typeof SETTING_FLAGS>): PackageSettings =>
  Object.fromEntries(
    Object.entries(flags)
      .filter(([name, value]) => Object.hasOwn(SETTING_FLAGS, name) && value !== undefined)
      .map(([name, value]) => [KEYS[name] ?? name, value]),
  );
