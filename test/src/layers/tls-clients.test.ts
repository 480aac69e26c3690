import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

/** Files that can open TLS connections without `clientTls`, and why they may. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'packages/api/src/fetch-transport.ts': 'for browsers, which choose their CAs',
  'packages/api/src/node/node-web-socket.ts': 'its options come from tls-files.ts',
  'packages/etcd-members/src/supervisor/tunnel-tls.ts': "mutual TLS with only the cluster's CA",
  'packages/http/src/listener/http-listener.ts': 'a server',
  'packages/rpc/src/client/dialler.ts': "mutual TLS with only the cluster's CA",
  'packages/rpc/src/session/session-settings.ts': 'HTTP/2 on an open connection',
  'packages/runtime/src/tls/trusted-cas.ts': 'reads the CAs',
  'packages/state/src/engine/etcd/grpc/grpc-connection.ts': 'HTTP/2 on an open connection',
};

const MODULE = "'(?:node:)?(?:tls|https|http2)'";
const WAYS_TO_CONNECT = [
  new RegExp(`^import \\{[^}]*\\b(?:connect|request|get|Agent|globalAgent)\\b[^}]*\\} from ${MODULE}`, 'm'),
  new RegExp(`^import (?!type |\\{)[^;]* from ${MODULE}`, 'm'),
  new RegExp(`(?:import|require|getBuiltinModule)\\(${MODULE}\\)`),
  /(?:(?<![\w#.]|async )|globalThis\.)fetch\(/,
  /new (?:WebSocket|EventSource|TLSSocket)\(/,
  /(?:from |import\()'#?(?:https?-proxy-agent|undici|axios|got|node-fetch|@grpc\/grpc-js)'/,
];

const bypasses = (source: string): boolean =>
  WAYS_TO_CONNECT.some((way) => way.test(source)) && !/\b(?:clientTls|proxyTls)\(/.test(source);

test.each([
  "import { request as send } from 'node:https';",
  "import {\n  connect,\n} from 'node:http2';",
  "import * as tls from 'node:tls';",
  "const { get } = await import('node:https');",
  'await fetch(url);',
  'new WebSocket(url);',
])('%j counts as a TLS client', (source) => {
  expect([bypasses(source), bypasses(`${source} clientTls()`)]).toEqual([true, false]);
});

test('every TLS client gets its CAs from clientTls of @steppe/runtime/tls/internal', () => {
  const sources = workspaceDirs
    .filter((directory) => /^(?:packages\/(?!testing$)|apps\/(?!console$))/.test(directory))
    .flatMap((directory) =>
      readdirSync(join(root, directory, 'src'), { recursive: true }).map((file) => `${directory}/src/${String(file)}`),
    )
    .filter((file) => /\.c?ts$/.test(file) && !/\.(?:test|prop|sim)\.ts$|\/(?:testing|test-agent)\//.test(file));
  const found = sources.filter((file) => bypasses(readFileSync(join(root, file), 'utf8')));
  expect(found.toSorted()).toEqual(Object.keys(EXCEPTIONS).toSorted());
});
