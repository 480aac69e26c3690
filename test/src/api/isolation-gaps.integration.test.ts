import { expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { startServerAgent, startWorkerAgent } from '../kit/test-agent.js';

test('a node reports its fallbacks through a server, before any task has needed them', async () => {
  const server = await startServerAgent();
  const servers = (await server.request('/v1/status/peers')).json() as string[];
  const client = {
    enabled: true,
    servers,
    options: { 'alloc_dir.mounts': 'false' },
    artifact: { disable_filesystem_isolation: true },
  };
  const worker = await startWorkerAgent({ settings: { client } });
  try {
    const codes = await eventually(async () => {
      const [node] = (await server.request('/v1/nodes')).json() as { ID: string }[];
      const reply = await server.request(`/v1/agent/diagnostics?isolation=true&node_id=${node?.ID}`);
      return (reply.json() as { IsolationGaps: { Code: string }[] }).IsolationGaps.map(({ Code }) => Code);
    });
    expect(codes).toEqual(expect.arrayContaining(['NO_TMPFS', 'DOWNLOADS_UNISOLATED']));
    expect(codes).not.toContain('UNKNOWN');
    expect((await server.request('/v1/agent/diagnostics?isolation=true')).json()).toMatchObject({ IsolationGaps: [] });
  } finally {
    await worker.stop();
    await server.stop();
  }
});
