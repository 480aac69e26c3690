// An oxlint plugin that bans the raw APIs behind Steppe's shared mechanisms, and names the replacement.
import { readFileSync } from 'node:fs';

/** Reasons by rule and file. */
const EXCEPTIONS = JSON.parse(readFileSync(new URL('./mechanism-exceptions.json', import.meta.url), 'utf8'));
const SOURCE = /^.*\/((?:packages|apps)\/[\w-]+\/src\/.*)$/;
const TEST_CODE = /\.(?:test|prop|sim)\.tsx?$|\/(?:testing|crash)\//;
const RUNTIME = '@steppe/runtime/internal';
const VALUES = '@steppe/values/internal';

/** Selects imports of some names of a built-in module, and all ways to get the whole module. */
function imports(module, names) {
  const source = `/^(node:)?(${module})$/`;
  const declaration = `ImportDeclaration[importKind!="type"][source.value=${source}]`;
  return [
    `${declaration} > ImportSpecifier[imported.name=/^(${names})$/]`,
    `${declaration} > :matches(ImportDefaultSpecifier, ImportNamespaceSpecifier)`,
    `ImportExpression[source.value=${source}]`,
  ];
}

const member = (object, names) => `MemberExpression[object.name="${object}"][property.name=/^(${names})$/]`;
const call = (method) => `CallExpression[callee.property.name=/^(${method})$/]`;
const JSON_PARSE = 'CallExpression[callee.object.name="JSON"][callee.property.name="parse"]';
const MESSAGES = (path) => [
  `[${path}.callee.name="errorMessage"]`,
  `[${path}.property.name=/^(message|body)$/]`,
  `[${path}.name="message"]`,
];
const CAST = 'TSAsExpression[typeAnnotation.type!="TSUnknownKeyword"]';

/** The selectors of each rule, by the replacement for what they match. */
const BANS = {
  deadline: {
    [`withDeadline, withSignals or AbortScope of ${RUNTIME}, which release their listeners and timers`]: [
      member('AbortSignal', 'any|timeout'),
      `:matches(${call('setTimer')}, CallExpression[callee.name="setTimeout"]) > ArrowFunctionExpression > ${call('abort')}`,
    ],
  },
  backoff: {
    [`retry or backoffMs of ${RUNTIME}`]: [
      'BinaryExpression[operator="**"][left.value=2] :matches(Identifier, PrivateIdentifier)[name=/attempt|failure|retr|repeat|tries/i]',
      'BinaryExpression[operator="*"][left.name=/(_MS|Ms)$/][right.operator="**"]',
      'AssignmentExpression[operator="*="][left.name=/Ms$/]',
    ],
  },
  'child-process': {
    [`captureProgram or startProgram of ${RUNTIME}, which pass on no descriptor and no variable by accident`]: imports(
      'child_process',
      'exec|execFile|fork|spawn|(exec|execFile|spawn)Sync',
    ),
  },
  duty: {
    [`Duty or DutyService of ${RUNTIME}, which own the stop, overlap, retries and fault report of background work`]: [
      `:matches(${call('setTicker')}, CallExpression[callee.name="onBeat"]) > ArrowFunctionExpression > UnaryExpression[operator="void"] > CallExpression[callee.object.type="ThisExpression"]`,
      'ClassDeclaration[implements.0.expression.name="Startable"] WhileStatement[test.argument.property.name=/^(aborted|isStop)/]',
    ],
  },
  'error-code': {
    'the code of the error or result, because a message may be reworded': [
      ...MESSAGES('callee.object').map((text) => `${call('includes|startsWith|endsWith')}${text}`),
      ...MESSAGES('arguments.0').map((text) => `${call('test')}${text}`),
    ],
  },
  'file-replacement': {
    [`replaceFile or renameDurably of ${RUNTIME}, which flush the file and its directory`]: imports(
      'fs|fs.promises',
      'rename|renameSync|promises',
    ),
  },
  'host-lookup': {
    [`lookUpHost or sharedLookup of ${RUNTIME}, with which a name that hangs does not hold up the others`]: imports(
      'dns|dns.promises',
      'lookup|promises',
    ),
  },
  'http-request': {
    'httpRequest or openHttpRequest of @steppe/runtime/http/internal': [
      ...imports('https?', 'request|get|ClientRequest'),
      'CallExpression[callee.name="fetch"]',
      member('globalThis', 'fetch'),
    ],
  },
  cache: {
    [`LRUCache of ${VALUES} instead of evicting by hand`]: [
      `IfStatement[test.left.property.name="size"][test.operator=/^>/] > ExpressionStatement > ${call('clear')}`,
      `${call('next')}[callee.object.callee.property.name="keys"]`,
      'VariableDeclarator[id.elements.0.name="oldest"][init.callee.property.name="keys"]',
    ],
  },
  concurrency: {
    [`SerialQueue of ${RUNTIME} instead of a promise chain`]: [
      'AssignmentExpression[left.object.type="ThisExpression"][right.callee.property.name="then"][right.callee.object.object.type="ThisExpression"]',
    ],
    [`mapLimit of ${RUNTIME} instead of a pool of workers`]: [
      `${call('all')} > ${call('from')}[arguments.0.properties.0.key.name="length"]`,
    ],
  },
  'json-cast': {
    'decodeJson of @steppe/domain/decoding/internal with a schema, because a cast checks nothing': [
      `${CAST} > ${JSON_PARSE}`,
      `${CAST} > :matches(TSAsExpression, ConditionalExpression, LogicalExpression, CallExpression[callee.name="Object"]) > ${JSON_PARSE}`,
      `${CAST} > AwaitExpression > :matches(${call('json')}, CallExpression[callee.name="json"])`,
      `VariableDeclarator:not([id.typeAnnotation.typeAnnotation.type="TSUnknownKeyword"]) > ${JSON_PARSE}`,
    ],
  },
  helpers: {
    [`formatDurationMs of ${VALUES}`]: [
      'CallExpression[callee.name="formatGoDuration"] > [callee.name="msToNanoseconds"]',
    ],
    [`joinHostPort or bracketHost of ${VALUES}`]: [
      'ConditionalExpression:matches([test.callee.name="isIPv6"], [test.arguments.0.value=":"])[consequent.quasis.0.value.raw="["]',
    ],
    [`isObject of ${VALUES}`]: [':matches(VariableDeclarator, FunctionDeclaration)[id.name=/^is(Json)?Object$/]'],
    [`shellQuote of ${RUNTIME}`]: [
      `${call('replaceAll')}[arguments.0.value="'"] TemplateElement[value.raw=/^'\\\\+''$/]`,
    ],
  },
};

function createVisitor(context, rule) {
  const file = SOURCE.exec(context.filename.replaceAll('\\', '/'))?.[1];
  if (file === undefined || TEST_CODE.test(file)) return {};
  const isExcepted = Boolean(EXCEPTIONS[rule]?.[file]);
  const found = [];
  const visitor = {
    'Program:exit': (node) => {
      if (!isExcepted) for (const problem of found) context.report(problem);
      else if (found.length === 0)
        context.report({ node, message: 'Remove this file from tooling/mechanism-exceptions.json.' });
    },
  };
  for (const [replacement, selectors] of Object.entries(BANS[rule])) {
    for (const selector of selectors)
      visitor[selector] = (node) => found.push({ node, message: `Use ${replacement}.` });
  }
  return visitor;
}

export default {
  meta: { name: 'steppe' },
  rules: Object.fromEntries(
    Object.keys(BANS).map((rule) => [rule, { create: (context) => createVisitor(context, rule) }]),
  ),
};
