import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isWithin, relativeName, type Listing, type Package } from '#workstation';
import type { Terms } from '../terms.js';
import type { AppCommands, Worker } from './app-commands.js';
import { commandDirectory, findEntryPoint, type EntryPoint } from './entry-point.js';
import { findTools, type NodeCommand } from './node-command.js';
import type { Installation } from './packages.js';
import { readWorker } from './release-tasks.js';
import { listRelease, type Release } from './release.js';
import { readLine, type Step } from './start-script.js';

/** A built project: what runs, and with which files. */
export interface PackagedApp {
  readonly entry: EntryPoint | undefined;
  /** `command` is missing for one that needs a shell. */
  readonly workers: readonly (Worker & { readonly command: NodeCommand | undefined })[];
  /** The working directory of commands, relative to the project. */
  readonly directory: string;
  readonly release: Release;
  /** The directory of the hashed files that pages refer to. */
  readonly assets: string | undefined;
}

interface Choices {
  readonly entry: string | undefined;
  readonly terms: Terms;
  /** Directories of the project that volumes replace. */
  readonly replaced: readonly string[];
  /** Whether stored options of Node.js may load packages. */
  readonly hasNodeOptions: boolean;
}

export function packageApp(installation: Installation, commands: AppCommands, choices: Choices): PackagedApp {
  const { project } = installation;
  const { terms } = choices;
  const { framework } = commands;
  const inProject = (path: string): string => join(project.directory, path);
  const directory = commandDirectory(project);
  const entry = commands.hasWeb
    ? findEntryPoint(project, choices.entry, { start: commands.start, framework, terms })
    : undefined;
  const workers = commands.workers.map((each) => ({ ...each, command: readWorker(project, each, directory) }));
  const lines = [
    ...commands.release,
    ...[...workers, ...Object.values(commands.cron)].map(({ run }) => run),
    ...(commands.backup === undefined ? [] : [commands.backup]),
  ];
  const steps = lines.flatMap((line) => stepsOf(project, line));

  const isBundle = entry?.isBuiltServer === true && framework?.isSelfContained === true;
  const hasOptions = choices.hasNodeOptions || entry?.env['NODE_OPTIONS'] !== undefined;
  const links = isBundle ? Object.entries(framework.links?.(relativeName(project.directory, entry.module)) ?? {}) : [];
  const release = listRelease(installation, {
    module: entry?.module ?? workers[0]?.command?.module ?? inProject('package.json'),
    tools: [...(entry?.tools ?? []), ...findTools(project, steps)],
    isSelfContained: (isBundle || entry?.isSite === true) && lines.length === 0 && !hasOptions,
    unneeded: (framework?.caches ?? []).map(inProject),
    replaced: choices.replaced.map((path) => join(project.directory, directory, path)),
    links: links
      .map(([path, target]) => [inProject(path), inProject(target)] as const)
      .filter(([, target]) => existsSync(target)),
  });
  // A project can have the output of an earlier build of the other kind.
  const fits = (path: string): boolean =>
    entry?.isSite === true ? isWithin(dirname(entry.module), path) : !isWithin(inProject('out'), path);
  const assets = framework?.assets
    ?.map(inProject)
    .find((path) => entry !== undefined && fits(path) && existsSync(path));
  return { entry, workers, directory, release, assets };
}

/** The commands of a line, and of the scripts that its parts with operators seem to call. */
function stepsOf(project: Package, line: string): readonly Step[] {
  const steps = readLine(project, line);
  const words = steps.flatMap(({ words: plain, text }) => (plain === undefined ? text.split(/[\s()]/) : []));
  const called = words.filter((word) => Object.hasOwn(project.manifest.scripts, word));
  return [...steps, ...called.flatMap((name) => readLine(project, `npm run ${name}`))];
}

/** Moves the hashed files into a part of their own, which later releases can name too. */
export function withAssetsPart(
  parts: ReadonlyMap<string, Listing>,
  assets: string | undefined,
): ReadonlyMap<string, Listing> {
  const app = parts.get('app');
  if (app === undefined || assets === undefined) return parts;
  const hashed = new Set(app.entries.filter(({ type, path }) => type === 'file' && isWithin(assets, path)));
  if (hashed.size === 0) return parts;
  return new Map([
    ...parts,
    ['app', { ...app, entries: app.entries.filter((entry) => !hashed.has(entry)) }],
    ['assets', { root: app.root, entries: [...hashed], omitted: [] }],
  ]);
}
