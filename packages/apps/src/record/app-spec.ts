// This module defines the specification of a release. The servers store it in the form that `earlier/stored-spec.ts`
// writes, so a new member must be optional.
import * as v from 'valibot';
import { CRON_TASKS } from '../project/package-settings.js';

const listOf = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());
const STRINGS = v.record(v.string(), v.string());
const MOUNT = v.object({ source: v.string(), destination: v.string() });
const RESOURCES = { cpu: v.number(), memory: v.number() };

const RUNTIME = v.object({
  name: v.string(),
  /** The `region` and `namespace`, if the user has chosen them. */
  scope: STRINGS,
  isolation: v.string(),
  /** The platform, such as `linux/amd64`. It is missing if the app runs on any. */
  platform: v.optional(v.string()),
  /** A pattern that the node attribute `driver.node.libc` must match. */
  libc: v.optional(v.string()),
  /** The value that the node attribute `driver.node.modules` must have. */
  abi: v.optional(v.string()),
  /** The exact version of the app's own Node.js. It is missing if the app uses the nodes' Node.js. */
  node: v.optional(v.string()),
  artifacts: listOf(MOUNT),
  /** The working directory of commands, as the task sees it. */
  workDir: v.string(),
  env: STRINGS,
  /** Maps the name of each stored value to the key of its item. */
  storedKeys: STRINGS,
  volumes: listOf(MOUNT),
  stopTimeoutMs: v.number(),
  ...RESOURCES,
});

const COMMAND = v.object({
  /** The module's path, relative to the task's directory. */
  module: v.string(),
  args: listOf(v.string()),
  env: STRINGS,
  workDir: v.string(),
  heartbeat: v.string(),
  run: v.optional(v.string()),
  ...RESOURCES,
});

const PROCESS = v.object({ ...COMMAND.entries, name: v.string(), count: v.number() });

const SETTINGS = v.object({
  port: v.number(),
  tags: listOf(v.string()),
  checkPath: v.string(),
  healthyDeadlineMs: v.number(),
  heartbeat: v.string(),
  hasCanary: v.boolean(),
  workersWait: v.boolean(),
  sticky: v.optional(v.boolean()),
  /** The timeout is missing if it has the default value. */
  checkTimeoutMs: v.optional(v.number()),
  restartUnhealthy: v.optional(v.boolean()),
  /** The setting is missing until somebody chooses a value. */
  privatePort: v.optional(v.boolean()),
  /** If the setting is missing, the node decides how to run the module. */
  run: v.optional(v.string()),
});

/**
 * The time and the nearest ancestors of a commit. They let a repository that lacks the commit compare its own with it.
 */
export const LINEAGE = v.object({ time: v.number(), ancestors: listOf(v.string()) });

export const APP_SPEC = v.object({
  format: v.literal(1),
  runtime: RUNTIME,
  settings: SETTINGS,
  domains: listOf(v.string()),
  processes: listOf(PROCESS),
  cron: CRON_TASKS,
  /** The command that runs before the volumes are saved. */
  backup: v.optional(v.string()),
  /** The value of `-entry`. */
  entry: v.optional(v.string()),
  /** The value of `-node`; missing if the version follows `engines` and `.nvmrc`. */
  nodeSetting: v.optional(v.string()),
  /** The value of `-target`, if the name of the app does not show it. */
  target: v.optional(v.string()),
  /** A framework that embeds values in its pages. */
  framework: v.optional(v.string()),
  lineage: v.optional(LINEAGE),
  /** The names of the values that a deployment has set, and that nothing else has changed since. */
  givenNames: v.optional(listOf(v.string())),
});

export type Strings = Readonly<Record<string, string>>;
export type AppSpec = Readonly<v.InferOutput<typeof APP_SPEC>>;
export type Lineage = Readonly<v.InferOutput<typeof LINEAGE>>;
/** The settings that all tasks of a release share. */
export type Runtime = Readonly<v.InferOutput<typeof RUNTIME>>;
/** The settings that differ between the tasks of a release. */
export type TaskCommand = Readonly<v.InferOutput<typeof COMMAND>>;
/** A command that keeps running. `web` gets a port and a service. */
export type Process = Readonly<v.InferOutput<typeof PROCESS>>;
/** How the processes are checked and updated. */
export type ServiceSettings = Readonly<v.InferOutput<typeof SETTINGS>>;
export type Artifact = Readonly<v.InferOutput<typeof MOUNT>>;
/** The source of a mount is the name of a host volume. */
export type VolumeMount = Artifact;

export const processNamed = (spec: AppSpec | undefined, name: string): Process | undefined =>
  spec?.processes.find((each) => each.name === name);
