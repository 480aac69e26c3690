// An oxlint plugin with the rules on who may import what. README.md lists them.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { importProblem } from './layers.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const readJson = (name) => JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8'));
/** Reasons by rule and file. */
const EXCEPTIONS = readJson('import-exceptions.json');
const FILE_ACCESS = readJson('file-access.json');
const FILE_USERS = new Set(
  Object.values(FILE_ACCESS.others).flatMap((files) => files.map((file) => `packages/${file}`)),
);

/** The only types that the CLI may cast to. None of them describes a response. */
const CAST_TARGETS = new Set([
  'Buffer',
  'EncodingDetail',
  'Error',
  'Exchange',
  'GuardMessage',
  'GuardReport',
  'JobDocument',
  'NodeJS.ErrnoException',
  'TokenType',
  'Uint8Array',
  'unknown',
  'const',
]);

const CONTAINER_USERS = [
  /\/src\/(?:di|testing)\/|\.test\.ts$|^packages\/testing\//,
  // Extensions are made of modules and tokens.
  /^packages\/extension\//,
  // A resource keeps its module in its own directory.
  /^packages\/region-api\/src\/(?:.*module|resources?)\.ts$/,
  /^packages\/agent-core\/src\/agent-api\/(?:.*module|resource)\.ts$/,
];

const IMPORTS = [
  'ImportDeclaration',
  'ImportExpression',
  'TSImportType',
  'ExportAllDeclaration',
  'ExportNamedDeclaration',
];

const pathOf = (context) => relative(ROOT, context.filename).replaceAll('\\', '/');
const isTest = (file) => /\.(?:test|prop|sim)\.tsx?$|\/testing\//.test(file);
const isProduct = (file) => /^(?:packages|apps)\/[\w-]+\/src\//.test(file) && !isTest(file);

const declaration = (module) => `ImportDeclaration[importKind!="type"][source.value=/^(node:)?(${module})$/]`;

/** Selects imports of some names of a module. Both arguments are patterns, in which a dot stands in for a slash. */
const named = (module, names) => `${declaration(module)} > ImportSpecifier[imported.name=/^(${names})$/]`;

/** Selects all ways to get a whole module. */
function whole(module) {
  const source = `/^(node:)?(${module})$/`;
  const loader = '/^(require|getBuiltinModule)$/';
  return [
    `${declaration(module)} > :matches(ImportDefaultSpecifier, ImportNamespaceSpecifier)`,
    `ImportExpression[source.value=${source}]`,
    `CallExpression[arguments.0.value=${source}]:matches([callee.name=${loader}], [callee.property.name=${loader}])`,
  ];
}

const anyImport = (module) => [named(module, '.+'), ...whole(module)];
const exceptionsTo = (rule) => ({ list: 'import-exceptions.json', files: new Set(Object.keys(EXCEPTIONS[rule])) });

/** A rule that bans what its selectors match, except in files in which `unless` matches. It also reports needless exceptions. */
function ban({ appliesTo, selectors, unless, exceptions, message }) {
  return {
    create(context) {
      const file = pathOf(context);
      if (!appliesTo(file)) return {};
      const found = [];
      let isAllowed = false;
      return {
        ...Object.fromEntries(selectors.map((selector) => [selector, (node) => found.push(node)])),
        ...(unless && { [unless]: () => (isAllowed = true) }),
        'Program:exit': (program) => {
          const banned = isAllowed ? [] : found;
          if (!exceptions.files.has(file)) for (const node of banned) context.report({ node, message });
          else if (banned.length === 0)
            context.report({ node: program, message: `Remove this file from tooling/${exceptions.list}.` });
        },
      };
    },
  };
}

const tlsClient = ban({
  appliesTo: (file) => isProduct(file) && !/^apps\/console\/|\/test-agent\//.test(file),
  selectors: [
    named('tls|https|http2', 'connect|request|get|Agent|globalAgent'),
    ...whole('tls|https|http2'),
    ...anyImport('#?(https?-proxy-agent|undici|axios|got|node-fetch|@grpc.grpc-js)'),
    'CallExpression[callee.name="fetch"]',
    'MemberExpression[object.name="globalThis"][property.name="fetch"]',
    'NewExpression[callee.name=/^(WebSocket|EventSource|TLSSocket)$/]',
  ],
  unless: 'CallExpression[callee.name=/^(clientTls|proxyTls)$/]',
  exceptions: exceptionsTo('tls-client'),
  message: 'Use clientTls of @steppe/runtime/tls/internal, so that all TLS clients trust the same CAs.',
});

const fileAccess = ban({
  appliesTo: (file) =>
    isProduct(file) &&
    FILE_ACCESS.packages.some((name) => file.startsWith(`packages/${name}/`)) &&
    !file.startsWith(`packages/${FILE_ACCESS.module}`),
  selectors: [
    ...anyImport('fs|fs.promises'),
    named('@steppe.runtime.internal', '(replaceFile|createFile|makeDirectoryDurably|renameDurably|syncDirectory).*'),
  ],
  exceptions: { list: 'file-access.json', files: FILE_USERS },
  message:
    'Use alloc-fs for the directories of allocations, or say in tooling/file-access.json what this file accesses.',
});

const jobWrites = ban({
  appliesTo: isProduct,
  selectors: ['Identifier[name="putJobVersion"]'],
  exceptions: exceptionsTo('job-writes'),
  message: 'Use the functions of store-job.ts, which check a job before they write its version.',
});

const testKit = ban({
  // The kit depends on `runtime`, whose tests therefore cannot use it.
  appliesTo: (file) => /^(?:test|bench)\/src\//.test(file) || (isTest(file) && !file.startsWith('packages/runtime/')),
  selectors: [
    named('fs|fs.promises', 'mkdtemp|mkdtempSync'),
    named('https?', 'createServer'),
    'MemberExpression[property.name=/^mkdtemp(Sync)?$/]',
    'MemberExpression[object.name=/^https?$/][property.name="createServer"]',
  ],
  exceptions: exceptionsTo('test-kit'),
  message: 'Use createTempDirectory or MockServer of @steppe/testing, which clean up by themselves.',
});

const apiTypes = {
  create(context) {
    const file = pathOf(context);
    if (!/^packages\/(cli|operations)\//.test(file) || !isProduct(file)) return {};
    const report = (node, what) =>
      context.report({ node, message: `Use the types of @steppe/api instead of ${what}.` });
    return {
      ':matches(TSInterfaceDeclaration, TSTypeAliasDeclaration)[id.name=/Wire$/]': (node) =>
        report(node, `the type ${node.id.name}`),
      'TSAsExpression, TSTypeAssertion': ({ typeAnnotation: type }) => {
        const name = context.sourceCode.getText(type.typeName ?? type);
        if (!CAST_TARGETS.has(name)) report(type, `a cast to ${name}`);
      },
      TemplateLiteral: (node) => {
        if (node.quasis[0].value.raw.startsWith('/v1/')) report(node, 'an interpolated path');
      },
    };
  },
};

/**
 * A rule on the specifiers of all imports and re-exports, types included.
 * @param {(specifier: string, file: string) => string | undefined} problemOf
 */
function checkSpecifiers(problemOf) {
  return {
    create(context) {
      const file = pathOf(context);
      const check = ({ source }) => {
        if (typeof source?.value !== 'string') return;
        const message = problemOf(source.value, file);
        if (message !== undefined) context.report({ node: source, message });
      };
      return {
        ...Object.fromEntries(IMPORTS.map((type) => [type, check])),
        TSExternalModuleReference: ({ expression }) => check({ source: expression }),
        CallExpression: (node) => node.callee.name === 'require' && check({ source: node.arguments[0] }),
      };
    },
  };
}

const layers = checkSpecifiers((specifier, file) => {
  if (/^\..*\.(?:test|prop|sim)\.[jt]s$/.test(specifier) && !isTest(file)) return 'Only tests may import a test.';
  return importProblem(specifier, { file, isTest: isTest(file) });
});

const container = checkSpecifiers((specifier, file) =>
  /^@?inversify/.test(specifier) && file.startsWith('packages/') && !CONTAINER_USERS.some((user) => user.test(file))
    ? 'Only di/ and the module.ts of a resource know the container. Take dependencies as arguments.'
    : undefined,
);

export default {
  meta: { name: 'steppe-imports' },
  rules: {
    'api-types': apiTypes,
    container,
    'file-access': fileAccess,
    'job-writes': jobWrites,
    layers,
    'test-kit': testKit,
    'tls-client': tlsClient,
  },
};
