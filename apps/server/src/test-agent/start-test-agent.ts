import { inspect } from 'node:util';
import { nodeHost, type Agent } from '@steppe/agent';
import { checkOptions, invalidOptions } from '@steppe/agent-core/internal';
import { devAgentConfig, type AgentConfig, type AgentSettings } from '@steppe/config';
import type { Extension, LoadedExtension } from '@steppe/extension';
import type { LogFields, Logger } from '@steppe/runtime';
import { mergeFields, redactForInspection } from '@steppe/values/log-values/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import type { ContainerModule } from 'inversify';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServerAgent } from '../create-server-agent.js';
import { sendRequest, type TestReply, type TestRequest } from './test-request.js';

export interface TestAgentOptions {
  readonly modules?: readonly ContainerModule[];
  readonly extensions?: readonly TestExtension[];
  /** Override those of development mode, such as `{ acl: { enabled: true } }` or `{ client: { enabled: false } }`. */
  readonly settings?: AgentSettings;
  /** This option has no effect, because the agent is always strict. `false` is refused. */
  readonly strict?: boolean;
}

export interface TestAgent {
  readonly agent: Agent;
  /** URL of the HTTP API, without a trailing slash. */
  readonly url: string;
  /** The management token; empty without ACLs. */
  readonly token: string;
  /** A temporary directory, which is the agent's `dataDir`. */
  readonly directory: string;
  /** The lines that the agent has logged so far. */
  readonly log: readonly string[];
  /** Resolves with any status. @param path - such as `/v1/jobs?prefix=a` */
  readonly request: <Body = unknown>(path: string, request?: TestRequest) => Promise<TestReply<Body>>;
  /** Kills the tasks, stops the agent and removes the directory. */
  readonly stop: () => Promise<void>;
}

const POLL_INTERVAL_MS = 20;
const MAX_POLLS = 3_000;
const SHOWN_LOG_LINES = 10;

/** The default export of an extension, alone or with what its `extension` block would say. */
type TestExtension =
  | Extension
  | { readonly extension: Extension; readonly name?: string; readonly config?: Readonly<Record<string, unknown>> };

/**
 * Starts a quiet development agent on free ports. Resolves when it is the leader and its node is ready.
 * @throws as `createServerAgent` and `Agent.start` do; nothing is left running then
 */
export async function startTestAgent(options: TestAgentOptions = {}): Promise<TestAgent> {
  checkOptions('startTestAgent', options, ['modules', 'extensions', 'settings', 'strict']);
  const { modules = [], extensions = [], settings = {} } = options;
  const directory = mkdtempSync(join(tmpdir(), 'steppe-test-'));
  const log: string[] = [];
  let agent: Agent | undefined;
  const stop = async (): Promise<void> => {
    await agent?.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  try {
    // Tasks may run as other users.
    chmodSync(directory, 0o711);
    const config = testConfig(directory, settings);
    const host = {
      ...nodeHost(process, () => Promise.resolve(config)),
      writeLog: (line: string) => void log.push(line),
    };
    agent = createServerAgent({
      config,
      host,
      modules,
      extensions: await setUpExtensions(extensions, config, host.writeLog),
    });
    await agent.start();
    const url = urlOf(agent);
    const token = await whenReady(url, config, log);
    const request: TestAgent['request'] = (path, given) => sendRequest(url + path, { token, ...given });
    return { agent, url, token, directory, log, request, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function testConfig(dataDir: string, settings: AgentSettings): AgentConfig {
  const ports = { http: 0, rpc: 0, serf: 0 };
  // Stall detection is off, because a test blocks the event loop that it shares with its agents, and because the
  // detection costs a thread for each agent.
  const profiling = { stallThresholdMs: 0 };
  const config = devAgentConfig({ dataDir, ports, limits: { httpMaxConnsPerClient: 0 }, profiling }, settings);
  if (!config.server.enabled) throw invalidOptions('a test agent needs the server role');
  if (config.tls.http) throw invalidOptions('a test agent does not support tls.http');
  return config;
}

function urlOf({ httpAddresses: [address] }: Agent): string {
  const { host = '', port = 0 } = address ?? {};
  return `http://${joinHostPort(host, port)}`;
}

/** @returns the management token, or `''` without ACLs */
async function whenReady(url: string, { acl, client }: AgentConfig, log: readonly string[]): Promise<string> {
  const ask = async <Body>(path: string, request: TestRequest): Promise<Body> => {
    const { status, body } = await sendRequest<Body>(url + path, request);
    if (status !== 200) throw new Error(`the test agent answered ${path} with status ${status}: ${String(body)}`);
    return body;
  };
  const until = async (what: string, isMet: () => Promise<boolean>): Promise<void> => {
    for (let polls = 0; !(await isMet()); polls += 1) {
      if (polls === MAX_POLLS)
        throw new Error(`the test agent has no ${what}:\n${log.slice(-SHOWN_LOG_LINES).join('')}`);
      await sleep(POLL_INTERVAL_MS);
    }
  };
  await until('leader', async () => {
    const { status, body } = await sendRequest(`${url}/v1/status/leader`, {});
    return status === 200 && body !== '';
  });
  const token =
    acl.enabled === true ? (await ask<{ SecretID: string }>('/v1/acl/bootstrap', { method: 'PUT' })).SecretID : '';
  const hasReadyNode = async (): Promise<boolean> =>
    (await ask<{ Status: string }[]>('/v1/nodes', { token })).some(({ Status }) => Status === 'ready');
  if (client.enabled) await until('ready node', hasReadyNode);
  return token;
}

/** Calls the extensions in order. They have no file, which only threads and the command line would need. */
async function setUpExtensions(
  extensions: readonly TestExtension[],
  { server, client }: AgentConfig,
  writeLog: (line: string) => void,
): Promise<readonly LoadedExtension[]> {
  const roles = { server: server.enabled, client: client.enabled };
  const loaded: LoadedExtension[] = [];
  for (const [at, item] of extensions.entries()) {
    const entry = typeof item === 'function' ? { extension: item } : item;
    checkOptions(`extensions[${at}]`, entry, ['extension', 'name', 'config']);
    const { extension, name = `test-${at}`, config = {} } = entry;
    if (typeof extension !== 'function')
      throw invalidOptions(`extensions[${at}] needs the default export of an extension`);
    const loading = new AbortController();
    const logger = lineLogger(`extension.${name}`, writeLog);
    const context = { name, config, runsIn: 'agent', roles, logger, signal: loading.signal } as const;
    try {
      const modules = [await extension(context)].flat();
      loaded.push({ name, module: '', config, modules });
    } catch (cause) {
      loading.abort(cause);
      throw new Error(`extension "${name}": ${errorMessage(cause)}`, { cause });
    }
  }
  return loaded;
}

/** A logger that works before an agent exists, as extensions need one to. */
function lineLogger(name: string, write: (line: string) => void, bound: LogFields = {}): Logger {
  const at =
    (level: string) =>
    (message: string, fields?: LogFields): void => {
      const pairs = Object.entries(redactForInspection(mergeFields(bound, fields))).map(
        ([key, value]) => ` ${key}=${inspect(value)}`,
      );
      write(`[${level}] ${name}: ${message}${pairs.join('')}\n`);
    };
  return {
    name,
    trace: at('TRACE'),
    debug: at('DEBUG'),
    info: at('INFO'),
    warn: at('WARN'),
    error: at('ERROR'),
    isEnabled: () => true,
    named: (child) => lineLogger(`${name}.${child}`, write, bound),
    with: (fields) => lineLogger(name, write, mergeFields(bound, fields)),
  };
}
