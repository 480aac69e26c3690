import { isWorkspaceRoot, readPackage, type Package } from '#workstation';
import { commandsOf, findDeclared } from './packages.js';
import { programOf, type Step } from './start-script.js';

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** Programs, some with their subcommand. */
const DEVELOPMENT_SERVERS = setOf(
  `vite vitepress vuepress ng eleventy @11ty/eleventy webpack webpack-cli webpack-dev-server rspack rsbuild parcel snowpack esbuild
  react-scripts react-app-rewired craco vue-cli-service ember storybook start-storybook wrangler live-server lite-server
  browser-sync web-dev-server wds nodemon node-dev ts-node-dev tsnd tsc-watch supervisor pm2-dev docusaurus:start expo:start
  razzle:start hexo:server ionic:serve docsify:serve astro:preview next: nuxt:`,
);
const LAUNCHERS = setOf(
  'turbo nx lerna rush moon wireit concurrently npm-run-all run-p run-s nf gulp grunt forever pm2 nest',
);
/** Projects often have these among their development dependencies, although they are fit for production. */
const FOR_PRODUCTION = setOf(
  'tsx ts-node next nuxt serve sirv http-server fastify react-router-serve remix-serve pm2-runtime',
);
const FOR_DEVELOPMENT = /^(?:dev|develop|vite:dev|watch|--(?:dev|watch|hot|hmr))$/;

export const IN_WORKSPACE = 'This is the root of a workspace. Name the directory of a package: steppe deploy DIRECTORY';

/** Warns about a command that is shipped, and that should not keep an app running. */
export function commandWarnings(project: Package, step: Step, subject: string, advice: string): readonly string[] {
  const words = step.words ?? step.text.split(/\s+/);
  // `node node_modules/vite/bin/vite.js` is `vite`.
  const script = words[0] === 'node' ? words.findIndex((word, at) => at > 0 && !word.startsWith('-')) : 0;
  const [first = '', ...args] = words.slice(Math.max(0, script));
  const isInstalled = first.includes('node_modules/');
  const name = isInstalled ? first.slice(first.lastIndexOf('/') + 1).replace(/\.[cm]?js$/, '') : programOf({ words });
  const action = args[0]?.startsWith('-') === false ? args[0] : '';
  const runs = `${subject} runs \`${step.text}\``;
  if (LAUNCHERS.has(name))
    return [
      `${runs}, a launcher, so signals and profiles may miss the app, and it may start a development server. ${isWorkspaceRoot(project.directory) ? IN_WORKSPACE : advice}`,
    ];
  if (step.env['NODE_ENV'] === 'development')
    return [`${runs} with NODE_ENV=development. Remove that from the command to get "production"`];
  // These two are replaced by Node.js.
  if (name === 'tsx' || (name === 'nodemon' && args.length === 1)) return [];
  if (DEVELOPMENT_SERVERS.has(name) || DEVELOPMENT_SERVERS.has(`${name}:${action}`))
    return [`${runs}, a development server, which is not made for visitors. ${advice}`];
  const isLikely =
    args.some((each) => FOR_DEVELOPMENT.test(each)) || (name !== 'node' && isDevelopmentTool(project, name));
  return isLikely ? [`${runs}, which may be a development server. ${advice}`] : [];
}

const isDevelopmentTool = (project: Package, program: string): boolean =>
  !FOR_PRODUCTION.has(program) &&
  [...findDeclared(project)].some(
    ([name, path]) =>
      !(name in project.manifest.dependencies) &&
      (name === program || Object.hasOwn(commandsOf(readPackage(path)), program)),
  );
