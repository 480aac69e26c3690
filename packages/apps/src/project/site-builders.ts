// Frameworks that a project may use for only a part of itself, such as its manual. So a dependency does not prove that they build the app.
import { lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { readTextFile } from '@steppe/values/internal';
import { statSync } from 'node:fs';
import { join, posix } from 'node:path';
import * as v from 'valibot';
import type { Package } from '#workstation';
import { dependsOn, findFramework, isLauncher, type Framework } from './frameworks.js';
import { isFile } from './node-command.js';
import { readScript, type Step } from './start-script.js';

interface SiteBuilder extends Framework {
  /** Whether its command builds for production with these arguments. */
  readonly builds: (args: readonly string[]) => boolean;
  /**
   * Returns the framework's settings that depend on the project.
   * @param args - the arguments of the build command, or else of the start command
   */
  readonly locate: (project: string, args: readonly string[]) => Partial<Framework>;
}

const SITE_BUILDERS: readonly SiteBuilder[] = [
  {
    name: 'Angular',
    package: '@angular/cli',
    launchers: ['ng'],
    build: { line: 'ng build' },
    builds: (args) => args[0] === 'build' && !args.includes('--watch'),
    caches: ['.angular'],
    locate: locateAngular,
  },
  {
    name: 'VitePress',
    package: 'vitepress',
    launchers: ['vitepress'],
    builds: ([action]) => action === 'build',
    hasAllPages: true,
    locate: (_, args) => {
      const root = args[1]?.startsWith('-') === false ? args[1] : '.';
      const site = optionOf(args, '--outDir') ?? posix.join(root, '.vitepress/dist');
      const build = { line: `vitepress build "${root}"` };
      return { site, build, assets: [`${site}/assets`], caches: [`${root}/.vitepress/cache`] };
    },
  },
  {
    name: 'Eleventy',
    package: '@11ty/eleventy',
    launchers: ['eleventy', '@11ty/eleventy'],
    builds: (args) => !args.some((each) => /^--(?:serve|watch|dryrun)/.test(each)),
    hasAllPages: true,
    locate: (project, args) => {
      const paths = ['--config', '--input', '--output'].filter((name) => optionOf(args, name) !== undefined);
      return {
        build: { line: ['eleventy', ...paths.map((name) => `${name}="${optionOf(args, name)}"`)].join(' ') },
        // Its configuration is a program, so only the result shows where it writes.
        site: optionOf(args, '--output') ?? (() => findNewest(project, ['_site', 'dist', 'build', 'public'])),
      };
    },
  },
];

/**
 * The one that starts the app. Without a start command, it is the one that builds the project, or that could.
 * @param build - the commands of the build that the project has chosen
 */
export function findSiteBuilder(
  project: Package,
  start: Step | undefined,
  build: readonly Step[],
): Framework | undefined {
  const used = start === undefined ? build : [start];
  if (used.length === 0 && findFramework(project)?.servers !== undefined) return undefined;
  const builder = SITE_BUILDERS.find(
    (each) => dependsOn(project, each) && (used.length === 0 || used.some((step) => isLauncher(each, step))),
  );
  if (builder === undefined) return undefined;
  const ofScripts = Object.keys(project.manifest.scripts)
    .filter((name) => name.split(/[:_-]/).includes('build'))
    .flatMap((name) => readScript(project, name));
  const step = [...build, ...ofScripts].find(
    (each) => isLauncher(builder, each) && builder.builds(each.words?.slice(1) ?? []),
  );
  const [script] = step?.scripts ?? [];
  return {
    ...builder,
    ...builder.locate(project.directory, (step ?? start)?.words?.slice(1) ?? []),
    ...(script !== undefined && { build: { script } }),
  };
}

const optionOf = (args: readonly string[], name: string): string | undefined =>
  args.includes(name)
    ? args[args.indexOf(name) + 1]
    : args.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);

function findNewest(project: string, sites: readonly string[]): string | undefined {
  const index = (site: string): string => join(project, site, 'index.html');
  return sites
    .filter((site) => isFile(index(site)))
    .toSorted((a, b) => statSync(index(b)).mtimeMs - statSync(index(a)).mtimeMs)[0];
}

const PATH = v.optional(v.string());
const ANGULAR_OPTIONS = v.object({
  outputPath: v.optional(v.union([v.string(), v.object({ base: PATH, browser: PATH, server: PATH })])),
  externalDependencies: v.optional(v.array(v.string())),
});
const ANGULAR_BUILD = v.object({
  builder: lenient.text,
  options: v.optional(ANGULAR_OPTIONS),
  configurations: lenient.map(ANGULAR_OPTIONS),
  defaultConfiguration: lenient.text,
});
const ANGULAR_WORKSPACE = v.object({
  projects: lenient.map(
    v.object({ projectType: lenient.text, architect: v.optional(v.object({ build: v.optional(ANGULAR_BUILD) })) }),
  ),
});

function locateAngular(project: string, args: readonly string[]): Partial<Framework> {
  const file = join(project, 'angular.json');
  const workspace = isFile(file) ? tryDecodeJson(ANGULAR_WORKSPACE, readTextFile(file)) : undefined;
  const apps = Object.entries(workspace?.projects ?? {}).filter(([, each]) => each.projectType === 'application');
  const [name, app] =
    apps.find(([each]) => apps.length === 1 || each === (optionOf(args, '--project') ?? args[1])) ?? [];
  const build = app?.architect?.build;
  if (build === undefined) return {};
  const configuration = optionOf(args, '--configuration') ?? optionOf(args, '-c') ?? build.defaultConfiguration;
  const { outputPath = {}, externalDependencies = [] } = { ...build.options, ...build.configurations[configuration] };
  const output = optionOf(args, '--output-path') ?? outputPath;
  const paths: Exclude<typeof output, string> = typeof output === 'string' ? { base: output } : output;
  const { base = `dist/${name}`, browser = 'browser', server = 'server' } = paths;
  if (!build.builder.endsWith(':application')) return { site: base };
  return {
    site: posix.join(base, browser),
    servers: () => [posix.join(base, server, 'server.mjs')],
    isSelfContained: externalDependencies.length === 0,
  };
}
