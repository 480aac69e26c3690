/** The directory of a project that has Steppe's packages. */
export const TARBALLS = 'tarballs';

/** `@steppe/extension` with all that it depends on, which npm would look for in the registry, and the server for tests. */
const PACKAGES =
  'acl api client config domain extension hcl http log-stream runtime scheduler server state values'.split(' ');

const LIBRARIES = {
  '@jest/globals': '^30.0.0',
  '@types/node': '^20.19.0',
  inversify: '^8.0.0',
  jest: '^30.0.0',
  typescript: '^7.0.0',
  valibot: '^1.0.0',
};

interface Project {
  readonly name: string;
  /** The version of Steppe. */
  readonly version: string;
}

const tarballName = (name: string, version: string): string => `steppe-${name}-${version}.tgz`;

export const tarballNames = (version: string): readonly string[] => PACKAGES.map((name) => tarballName(name, version));

/** The files of a new project, by their paths in it. */
export const projectFiles = (project: Project): Readonly<Record<string, string>> => ({
  'package.json': jsonFile(manifest(project)),
  'tsconfig.json': jsonFile(TSCONFIG),
  '.gitignore': 'dist\nnode_modules\n',
  'src/index.ts': source(project),
  'src/index.test.ts': test(project),
});

const jsonFile = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;

/** There are only development dependencies, because the agent provides what the extension imports. */
const manifest = ({ name, version }: Project): object => ({
  name: `steppe-extension-${name}`,
  version: '0.1.0',
  private: true,
  type: 'module',
  exports: './dist/index.js',
  files: ['dist', '!dist/**/*.test.*'],
  scripts: { build: 'tsc', test: 'tsc && node --experimental-vm-modules node_modules/jest/bin/jest.js' },
  jest: { roots: ['dist'], testTimeout: 30_000 },
  devDependencies: {
    ...Object.fromEntries(
      PACKAGES.map((each) => [`@steppe/${each}`, `file:${TARBALLS}/${tarballName(each, version)}`]),
    ),
    ...LIBRARIES,
  },
});

const TSCONFIG = {
  compilerOptions: {
    target: 'ES2023',
    module: 'NodeNext',
    types: ['node'],
    strict: true,
    experimentalDecorators: true,
    skipLibCheck: true,
    inlineSourceMap: true,
    rootDir: 'src',
    outDir: 'dist',
  },
  include: ['src'],
};

const source = ({ name }: Project): string => `import {
  ContainerModule,
  defineExtension,
  defineRoute,
  HttpRouteContribution,
  inject,
  injectable,
  json,
  Logger,
  shapes,
} from '@steppe/extension';
import * as v from 'valibot';

/** The \`config\` block of the extension. */
const SETTINGS = v.strictObject({ greeting: v.optional(v.string(), 'Hello') });
type Settings = v.InferOutput<typeof SETTINGS>;
const Settings = Symbol('Settings');

@injectable()
class Greeter {
  constructor(
    @inject(Settings) private readonly settings: Settings,
    @inject(Logger) private readonly logger: Logger,
  ) {}

  greet(name: string): string {
    this.logger.debug('greeting a caller', { name });
    return \`\${this.settings.greeting}, \${name}!\`;
  }
}

@injectable()
class GreetingRoutes implements HttpRouteContribution {
  constructor(@inject(Greeter) private readonly greeter: Greeter) {}

  readonly routes = [
    defineRoute({
      path: '/v1/ext/${name}/greet',
      methods: ['POST'],
      summary: 'Greets the caller.',
      acl: { requires: ['AgentRead'], tokenErrors: 'plain' },
      // The agent checks the body, and \`request.json()\` has its type.
      describes: { body: shapes.objectOf({ Name: shapes.TEXT }), reply: shapes.objectOf({ Greeting: shapes.TEXT }) },
      handle: async (request) => {
        const { Name } = await request.json();
        return json({ Greeting: this.greeter.greet(Name) });
      },
    }),
  ];
}

export default defineExtension({
  config: SETTINGS,
  setup: ({ config }) =>
    new ContainerModule(({ bind }) => {
      bind(Settings).toConstantValue(config);
      bind(Greeter).toSelf();
      bind(HttpRouteContribution).to(GreetingRoutes);
    }),
});
`;

const test = ({ name }: Project): string => `import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startTestAgent, type TestAgent } from '@steppe/server';
import extension from './index.js';

let agent: TestAgent;

beforeAll(async () => {
  const extensions = [{ extension, config: { greeting: 'Servus' } }];
  // Enable the client to run tasks.
  agent = await startTestAgent({ extensions, settings: { client: { enabled: false } } });
});

afterAll(() => agent.stop());

const greet = (body: object) => agent.request('/v1/ext/${name}/greet', { method: 'POST', body });

test('greets by name', async () => {
  expect(await greet({ Name: 'Ada' })).toMatchObject({ status: 200, body: { Greeting: 'Servus, Ada!' } });
});

test('refuses a body without a name', async () => {
  expect(await greet({})).toMatchObject({ status: 400 });
});
`;
