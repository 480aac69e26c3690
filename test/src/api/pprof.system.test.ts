import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { decodePprof } from '@steppe/profiling';
import { eventually } from '@steppe/testing';
import { fileURLToPath } from 'node:url';
import { startDevAgent, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

let agent: TestAgent;

beforeAll(async () => {
  agent = await startDevAgent({
    settings: { profiling: { historyMs: 60_000, historyIntervalMs: 10, stallThresholdMs: 100 } },
  });
});

afterAll(() => agent.stop());

const fetchProfile = async (path: string) => {
  const response = await fetch(agent.url + path);
  expect(response.status).toBe(200);
  return { headers: response.headers, profile: decodePprof(new Uint8Array(await response.arrayBuffer())) };
};

describe('/debug/pprof', () => {
  test('reports an unknown profile with the text of Go', async () => {
    const reply = await agent.request('/debug/pprof/nope');
    expect([reply.status, reply.text, reply.headers.get('x-go-pprof')]).toEqual([404, 'Unknown profile\n', '1']);
    expect(reply.headers.get('content-type')).toBe('text/plain; charset=utf-8');
  });

  test('is not available without enable_debug', async () => {
    const plain = await startServerAgent();
    try {
      for (const path of ['/debug/pprof/', '/debug/pprof/heap']) {
        expect(await plain.request(path)).toMatchObject({ status: 404, text: '' });
      }
    } finally {
      await plain.stop();
    }
  });

  test('requires no permission with ACLs on, as in Nomad', async () => {
    const guarded = await startServerAgent({ settings: { enableDebug: true }, tokens: {} });
    try {
      expect((await guarded.request('/debug/pprof/cmdline')).status).toBe(200);
      expect((await guarded.request('/v1/agent/pprof/cmdline')).status).toBe(403);
    } finally {
      await guarded.stop();
    }
  });

  test('the index lists the profiles with their counts', async () => {
    const { status, headers, text } = await agent.request('/debug/pprof/');
    expect([status, headers.get('content-type')]).toEqual([200, 'text/html; charset=utf-8']);
    for (const name of ['allocs', 'block', 'goroutine', 'heap', 'mutex', 'threadcreate']) {
      expect(text).toMatch(new RegExp(`<td>\\d+<td><a href="${name}\\?debug=1">${name}</a>`));
    }
  });

  test.each([
    ['seconds=0', 'invalid value for "seconds" - must be a positive integer\n'],
    ['seconds=x', 'invalid value for "seconds" - must be a positive integer\n'],
    ['seconds=1&debug=1', 'seconds and debug params are incompatible\n'],
  ])('rejects heap?%s', async (query, text) => {
    expect(await agent.request(`/debug/pprof/heap?${query}`)).toMatchObject({ status: 400, text });
  });

  test('returns the changes if a number of seconds is given', async () => {
    const { profile } = await fetchProfile('/debug/pprof/goroutine?seconds=1');
    expect(profile.durationMs).toBe(1_000);
    expect(profile.comments[0]).toMatch(/^difference to a profile of 20/);
  });

  test('symbol returns no symbols; cmdline and captures match the agent routes', async () => {
    expect((await agent.request('/debug/pprof/symbol')).text).toBe('num_symbols: 1\n');
    const [ours, theirs] = [
      await agent.request('/debug/pprof/cmdline'),
      await agent.request('/v1/agent/pprof/cmdline'),
    ];
    expect(ours.text).toBe(theirs.text);
    const { headers, profile } = await fetchProfile('/debug/pprof/profile?seconds=1');
    expect(headers.get('content-disposition')).toBe('attachment; filename="profile"');
    expect(profile.durationMs).toBeGreaterThanOrEqual(1_000);
  });

  test('refuses a second capture with the text of Go', async () => {
    const leave = new AbortController();
    const capture = async (): Promise<string> => {
      try {
        // The request below may arrive first, and this one is refused until that capture is over.
        for (;;) await (await fetch(`${agent.url}/debug/pprof/profile`, { signal: leave.signal })).arrayBuffer();
      } catch {
        return 'left';
      }
    };
    const first = capture();
    await eventually(async () => {
      expect(await agent.request('/debug/pprof/profile?seconds=1')).toMatchObject({
        status: 500,
        text: 'Could not enable CPU profiling: cpu profiling already in use\n',
      });
    });
    leave.abort();
    expect(await first).toBe('left');
  });
});

test('file names in frames are relative to the installation path', async () => {
  const root = fileURLToPath(new URL('../../../', import.meta.url));
  // Sampling is random, and only sees what is still alive: one allocation per half megabyte on average.
  const kept: object[] = [];
  await eventually(async () => {
    kept.push(Array.from({ length: 100_000 }, (_, n) => ({ n })));
    const { profile } = await fetchProfile('/v1/agent/pprof/heap');
    const files = profile.samples.flatMap(({ stack }) => stack).map(({ file }) => file);
    expect(files.filter((file) => file.startsWith(root))).toEqual([]);
    expect(files).toContain('test/src/api/pprof.system.test.ts');
  });
  expect(kept).not.toEqual([]);
});

describe('profile formats', () => {
  test.each([
    ['goroutine?format=collapsed', 'text/plain; charset=utf-8', /^\[(task|thread|libuv)\];/],
    [
      'heap?format=speedscope',
      'application/octet-stream',
      /"profiles":\[\{"type":"sampled","name":"heap","unit":"bytes"/,
    ],
    ['goroutine?format=html', 'text/html; charset=utf-8', /<title>goroutine: goroutine/],
    ['profile?seconds=1&format=cpuprofile', 'application/octet-stream', /^\{"nodes":\[\{"id":1/],
  ])('%s', async (path, type, shows) => {
    const { status, headers, text } = await agent.request(`/v1/agent/pprof/${path}`);
    expect([status, headers.get('content-type'), headers.get('x-content-type-options')]).toEqual([
      200,
      type,
      'nosniff',
    ]);
    expect(text).toMatch(shows);
  });

  test('the HTML page may not load other resources', async () => {
    const { headers } = await agent.request('/v1/agent/pprof/goroutine?format=html');
    expect(headers.get('content-security-policy')).toMatch(/^default-src 'none';/);
  });

  test.each([
    ['heap?format=svg', 'invalid format "svg": it must be one of pprof, collapsed, cpuprofile, html, speedscope'],
    ['heap?format=cpuprofile', 'invalid format "cpuprofile": available only for new CPU profiles, not for heap'],
    ['heap?format=html&debug=1', 'format and debug cannot be combined'],
    ['trace?format=html', 'format is not supported for trace'],
    ['heap?since=5m', 'since is not supported for heap'],
    ['profile?since=soon', 'invalid since: time: invalid duration "soon"'],
  ])('rejects %s', async (path, text) => {
    expect(await agent.request(`/v1/agent/pprof/${path}`)).toMatchObject({ status: 400, text });
  });

  test('a past profile is returned immediately', async () => {
    const { profile } = await fetchProfile('/v1/agent/pprof/profile?since=5m');
    expect(profile.period).toBe(10_000_000);
    expect(profile.comments[0]).toBe('sampled continuously, one sample per 10 ms and thread');
  });

  test('if the history is disabled, the error says how to enable it', async () => {
    const plain = await startDevAgent();
    try {
      expect(await plain.request('/v1/agent/pprof/profile?since=5m')).toMatchObject({
        status: 400,
        text: 'profile history is disabled: set profiling.history, such as "10m", to enable it',
      });
    } finally {
      await plain.stop();
    }
  });
});

test('a denied request is logged with the missing permission', async () => {
  const plain = await startServerAgent();
  try {
    expect((await plain.request('/v1/agent/pprof/heap')).status).toBe(403);
    expect(plain.log.join('')).toMatch(/request denied: .*reason="lacks AgentDebug: enable_debug is false"/);
  } finally {
    await plain.stop();
  }
});

describe.each([
  [false, false],
  [true, false],
  [false, true],
  [true, true],
])('with enable_debug %s and ACLs %s', (enableDebug, hasAcls) => {
  test('profiles require the right permission, and /debug/pprof exists only if enabled', async () => {
    const policies = { write: 'agent { policy = "write" }', read: 'agent { policy = "read" }' };
    const server = await startServerAgent({ settings: { enableDebug }, ...(hasAcls ? { tokens: policies } : {}) });
    try {
      const statuses: Record<string, number> = {};
      for (const token of hasAcls ? ['', 'read', 'write', 'root'] : ['']) {
        const credentials = token === '' ? {} : { token };
        statuses[token] = (await server.request('/v1/agent/pprof/cmdline', credentials)).status;
        // The result is the same for other profiles.
        expect((await server.request('/v1/agent/pprof/heap', credentials)).status).toBe(statuses[token]);
      }
      const open = enableDebug ? 200 : 403;
      expect(statuses).toEqual(hasAcls ? { '': 403, read: 403, write: 200, root: 200 } : { '': open });
      expect((await server.request('/debug/pprof/cmdline')).status).toBe(enableDebug ? 200 : 404);
    } finally {
      await server.stop();
    }
  });
});

test('without ACLs, the enable_debug setting of the profiled agent applies, not that of the agent that received the request', async () => {
  const agents: TestAgent[] = [];
  const started = async (starting: Promise<TestAgent>): Promise<TestAgent> => {
    const each = await starting;
    agents.push(each);
    return each;
  };
  try {
    for (const [asked, profiled, status] of [
      [true, false, 403],
      [false, true, 200],
    ] as const) {
      const server = await started(startServerAgent({ settings: { enableDebug: asked } }));
      const { Members } = (await server.request('/v1/agent/members')).json() as {
        Members: { Tags: { port: string } }[];
      };
      const servers = [`127.0.0.1:${Members[0]?.Tags.port}`];
      await started(startWorkerAgent({ settings: { enableDebug: profiled, client: { enabled: true, servers } } }));
      await eventually(async () => {
        const [node] = (await server.request('/v1/nodes')).json() as { ID: string }[];
        const reply = await server.request(`/v1/agent/pprof/cmdline?node_id=${node?.ID}`);
        expect(reply).toMatchObject({ status, ...(status === 403 ? { text: 'Permission denied' } : {}) });
      });
    }
  } finally {
    await Promise.all(agents.map((each) => each.stop()));
  }
});
