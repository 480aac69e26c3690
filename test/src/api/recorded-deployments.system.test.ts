import { afterAll, beforeAll, describe, test } from '@jest/globals';
import { AgentStage } from '../timelines/agent-stage.js';
import { readTimeline } from '../timelines/recorded-timeline.js';
import { Replay } from '../timelines/replay.js';
import { AGENT_SCENARIOS } from '../timelines/scenarios.js';

describe('on real agents, deployments take the recorded course', () => {
  const stage = new AgentStage();
  const replays = new Map<string, Promise<unknown>>();
  beforeAll(async () => {
    await stage.start();
    // All at the same time, because they mostly wait.
    for (const name of AGENT_SCENARIOS) {
      const replay = new Replay(readTimeline(name), stage).run();
      replays.set(
        name,
        replay.then(
          () => undefined,
          (error: unknown) => error,
        ),
      );
    }
  });
  afterAll(() => stage.stop());

  test.each(AGENT_SCENARIOS)('%s', async (name) => {
    const error = await replays.get(name);
    if (error !== undefined) throw error;
  });
});
