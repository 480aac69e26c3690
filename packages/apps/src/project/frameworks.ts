import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import { ancestorsOf, relativeName, type Package } from '#workstation';
import type { BuildCommand } from './build-choice.js';
import type { Step } from './start-script.js';

/** What `steppe deploy` knows about a framework. Paths are relative to the project. */
export interface Framework {
  readonly name: string;
  /** The dependency by which it is recognised. */
  readonly package: string;
  /** Its commands that only develop, preview or launch the app. The server or the site runs in their place. */
  readonly launchers?: readonly string[];
  /** What builds a project that has no build script. */
  readonly build?: BuildCommand;
  /** Where the build may write the server. */
  readonly servers?: (project: string) => readonly string[];
  /** Whether that server has all its dependencies with it. */
  readonly isSelfContained?: boolean;
  /** Links that the server needs, with their targets. They replace what the build has put there. */
  readonly links?: (server: string) => Readonly<Record<string, string>>;
  /** Variables from which the server takes its address, besides the usual ones. */
  readonly addressVariables?: readonly string[];
  /** The build copies the app here, and all its commands must run in that copy. */
  readonly directory?: string;
  /** Where a build without a server writes its pages. A function is called after the build. */
  readonly site?: string | (() => string | undefined);
  /** Whether the last build has not written that site, but has left an earlier one in place. */
  readonly hasStaleSite?: (project: string) => boolean;
  /** Whether that site has a file for each page, so that other paths are not found. */
  readonly hasAllPages?: boolean;
  /** Directories of files whose names have a hash of their content. The first that exists counts. */
  readonly assets?: readonly string[];
  /** What only builds and development servers read. */
  readonly caches?: readonly string[];
  /** Development dependencies that the server loads if the project has a certain file. */
  readonly tools?: Readonly<Record<string, string>>;
  /** The build embeds the variables that start with this. */
  readonly publicPrefix?: string;
  /** What to do if the build has written neither a server nor a site. */
  readonly advice?: string;
}

const NEXT_BUILD = v.object({ config: v.object({ output: v.optional(v.string()) }) });

/** The first that a project depends on counts, so Vite comes after those that build on it. */
const FRAMEWORKS: readonly Framework[] = [
  {
    name: 'Next.js',
    package: 'next',
    launchers: ['next'],
    // In a workspace, the standalone output repeats the path from its root.
    servers: (project) =>
      ancestorsOf(project).map((root) => join('.next/standalone', relativeName(root, project), 'server.js')),
    isSelfContained: true,
    links: (server) => ({
      [join(dirname(server), '.next/static')]: '.next/static',
      [join(dirname(server), 'public')]: 'public',
    }),
    addressVariables: ['HOSTNAME'],
    site: 'out',
    hasStaleSite: (project) => {
      const file = join(project, '.next/required-server-files.json');
      const build = existsSync(file) ? tryDecodeJson(NEXT_BUILD, readFileSync(file, 'utf8')) : undefined;
      return build !== undefined && build.config.output !== 'export';
    },
    hasAllPages: true,
    assets: ['out/_next/static', '.next/static'],
    caches: ['.next/cache', '.next/dev'],
    tools: { 'next.config.ts': 'typescript' },
    publicPrefix: 'NEXT_PUBLIC_',
  },
  {
    name: 'Nuxt',
    package: 'nuxt',
    launchers: ['nuxt', 'nuxi'],
    servers: () => ['.output/server/index.mjs'],
    isSelfContained: true,
    site: '.output/public',
    assets: ['.output/public/_nuxt'],
    caches: ['.nuxt'],
    publicPrefix: 'VITE_',
    advice: 'Build with the preset node-server.',
  },
  {
    name: 'SvelteKit',
    package: '@sveltejs/kit',
    launchers: ['vite'],
    servers: () => ['build/index.js'],
    site: 'build',
    assets: ['build/client/_app/immutable', 'build/_app/immutable'],
    caches: ['.svelte-kit'],
    publicPrefix: 'PUBLIC_',
    advice: 'Use @sveltejs/adapter-node or @sveltejs/adapter-static.',
  },
  {
    name: 'Astro',
    package: 'astro',
    launchers: ['astro'],
    servers: () => ['dist/server/entry.mjs'],
    site: 'dist',
    hasAllPages: true,
    assets: ['dist/client/_astro', 'dist/_astro'],
    publicPrefix: 'PUBLIC_',
    advice: 'Use @astrojs/node in the mode standalone.',
  },
  {
    name: 'React Router',
    package: '@react-router/dev',
    launchers: ['react-router', 'vite'],
    site: 'build/client',
    assets: ['build/client/assets'],
    caches: ['.react-router'],
    publicPrefix: 'VITE_',
    advice: 'Add the start script "react-router-serve ./build/server/index.js".',
  },
  {
    name: 'NestJS',
    package: '@nestjs/core',
    launchers: ['nest'],
    servers: () => ['dist/main.js', 'dist/src/main.js'],
  },
  { name: 'AdonisJS', package: '@adonisjs/core', directory: 'build' },
  {
    name: 'Create React App',
    package: 'react-scripts',
    launchers: ['react-scripts'],
    site: 'build',
    assets: ['build/static'],
    publicPrefix: 'REACT_APP_',
  },
  { name: 'Vite', package: 'vite', launchers: ['vite'], site: 'dist', assets: ['dist/assets'], publicPrefix: 'VITE_' },
];

export const dependsOn = ({ manifest }: Package, framework: Framework): boolean =>
  framework.package in manifest.dependencies || framework.package in manifest.devDependencies;

export const findFramework = (project: Package): Framework | undefined =>
  FRAMEWORKS.find((each) => dependsOn(project, each));

export const isLauncher = (framework: Framework | undefined, { words }: Step): boolean =>
  framework?.launchers?.includes(words?.[0] ?? '') === true;

export const frameworkNamed = (name: string | undefined): Framework | undefined =>
  FRAMEWORKS.find((each) => each.name === name);

/** The first of these paths that a project has, as an absolute path. */
export const findOutput = (project: Package, paths: readonly string[] = []): string | undefined =>
  paths.map((path) => join(project.directory, path)).find((path) => existsSync(path));
