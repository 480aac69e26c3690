import { describe, expect, test } from '@jest/globals';
import { encodeJson, Secret } from '@steppe/values';
import { defaultAgentConfig } from '../load/load-agent-config.js';
import { withSettings } from '../load/with-settings.js';
import { AGENT_SCHEMA } from '../schema/agent-schema.js';
import { fieldName, type Block } from '../schema/field.js';
import type { Layer } from '../schema/layer.js';
import { loadText } from '../testing/load.js';
import { encodeAgentConfig } from './encode-agent-config.js';

const VERSION = { version: '2.0.6', metadata: 'steppe', revision: 'abc' };
const encode = (text: string) => encodeAgentConfig(loadText(text).config, VERSION) as Record<string, never>;

/** A layer that sets every secret of the schema to a string naming its location. */
function secretsOf(schema: Block, path: readonly string[] = []): Layer {
  const entries = Object.entries(schema).flatMap(([key, field]): readonly (readonly [string, unknown])[] => {
    const here = [...path, key];
    if (field.kind === 'secret') return [[fieldName(key, field), new Secret(`canary-${here.join('-')}`)]];
    if (field.kind === 'block') return [[fieldName(key, field), secretsOf(field.block, here)]];
    if (field.kind === 'namedBlocks') {
      return [[fieldName(key, field), [{ name: 'default', settings: secretsOf(field.block, here) }]]];
    }
    return [];
  });
  return Object.fromEntries(entries);
}

describe('the configuration shown by /v1/agent/self', () => {
  test('has every value in its API format', () => {
    const shown = encode('acl { token_ttl = "1m" }\nlimits { https_handshake_timeout = "7s" }\nname = "n"');
    expect(shown).toMatchObject({
      NodeName: 'n',
      Region: 'global',
      Datacenter: 'dc1',
      DevMode: true,
      EnableDebug: true,
      LeaveOnInt: false,
      Files: ['/x.hcl'],
      BindAddr: '127.0.0.1',
      Ports: { HTTP: 4646, RPC: 4647, Serf: 4648 },
      ACL: { TokenTTL: 60_000_000_000n },
      Limits: { HTTPSHandshakeTimeout: '7s' },
      Server: { Enabled: true, NumSchedulers: null, EnabledSchedulers: null, JobMaxSourceSize: '1M', LogFile: '' },
      Client: { Enabled: true, GCInterval: 600_000_000_000n, MaxKillTimeout: '30s', Servers: null },
      Telemetry: { CollectionInterval: '1s', PrometheusMetrics: true },
      Version: { Revision: 'abc', Version: '2.0.6', VersionMetadata: 'steppe', VersionPrerelease: '' },
    });
  });

  test('has the types of Nomad’s for settings that are not set', () => {
    expect(encode('')).toMatchObject({
      Audit: { Enabled: null, Filters: null, Sinks: null },
      Autopilot: { CleanupDeadServers: null },
      Client: {
        Artifact: { HTTPReadTimeout: '30m' },
        Fingerprinters: [],
        HostNetworks: null,
        ServerJoin: { RetryJoin: [], StartJoin: null },
        TemplateConfig: { Wait: { Min: 5_000_000_000 } },
        Users: { MaxDynamicUser: 89_999, MinDynamicUser: 80_000 },
      },
      ConfigPaths: ['/x.hcl'],
      Consuls: [{ ClientFailuresBeforeCritical: 0, ShareSSL: null, Timeout: 5_000_000_000n }],
      KEKProviders: null,
      Reporting: { License: { Enabled: null } },
      Sentinel: { Imports: null },
      Server: {
        DefaultSchedulerConfig: null,
        JobGCThreshold: '4h0m0s',
        JobMaxPriority: null,
        RaftLogStoreConfig: null,
        RaftSnapshotInterval: null,
        RetryJoin: [],
        RootKeyRotationThreshold: '720h0m0s',
        StartJoin: [],
      },
      Telemetry: { FilterDefault: null },
      UI: { ContentSecurityPolicy: { ImgSrc: ["'self'", 'data:'] } },
      Vaults: [{ Enabled: null, TLSSkipVerify: null }],
    });
  });

  test('adds the defaults of free-form blocks to their settings', () => {
    const { Client, Server } = encode('client { artifact { git_timeout = "1m" } }\nserver { job_max_priority = 200 }');
    expect(Client).toMatchObject({ Artifact: { GitTimeout: '1m', HgTimeout: '30m' } });
    expect(Server).toMatchObject({ JobMaxPriority: 200 });
  });

  test('redacts every secret that is set and leaves the others empty', () => {
    const layer = secretsOf(AGENT_SCHEMA);
    const text = encodeJson(encodeAgentConfig(withSettings(defaultAgentConfig(), layer), VERSION));
    expect(text).not.toContain('canary');
    expect(text.match(/<redacted>/g)?.length).toBeGreaterThanOrEqual(6);
    expect(encodeJson(encodeAgentConfig(defaultAgentConfig(), VERSION))).not.toContain('<redacted>');
  });

  test.each([
    [
      'free-form settings with secret names',
      'audit { sink "x" { api_token = "canary" nested { password = "canary" } } }',
    ],
    [
      'map entries with secret names',
      'client { options { "docker.auth.secret_key" = "canary" } meta { DB_PASSWORD = "canary" } }',
    ],
    ['plugin settings', 'plugin "other" { config { auth { token = "canary" } } }'],
    ['credentials in URLs', 'telemetry { circonus_api_url = "https://user:canary@example.com" }'],
    ['credentials in lists', 'client { servers = ["http://user:canary@example.com"] }'],
  ])('redacts %s', (_, text) => {
    const shown = encodeJson(encode(text));
    expect(shown).toContain('redacted');
    expect(shown).not.toContain('canary');
  });
});
