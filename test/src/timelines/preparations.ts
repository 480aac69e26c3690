import type { RecordedTimeline } from './recorded-timeline.js';
import type { Stage } from './stage.js';

/** What happened between the recorded steps, by scenario and number of the step that follows. */
export const PREPARATIONS: Readonly<
  Record<string, Readonly<Record<number, (stage: Stage, timeline: RecordedTimeline) => Promise<void>>>>
> = {
  'versions-kept': {
    3: async (stage, { steps }) => {
      const text = JSON.stringify(steps[0]?.body);
      for (let version = 1; version < 10; version += 1) {
        await stage.request('PUT', '/v1/jobs', JSON.parse(text.replace('{"V":"0"}', `{"V":"${version}"}`)));
      }
    },
  },
  'auto-revert-twice': { 2: async (stage) => stage.dropFlag() },
  'new-leader': { 4: async (stage) => stage.stopServer?.(60_000) },
  preemption: {
    5: async (stage) => {
      // Steppe retries blocked jobs once they may preempt, so the purge that Nomad got later comes first.
      await stage.request('DELETE', '/v1/job/preemption-high?purge=true', undefined);
      const PreemptionConfig = { SystemSchedulerEnabled: true, ServiceSchedulerEnabled: true };
      await stage.request('PUT', '/v1/operator/scheduler/configuration', { PreemptionConfig });
    },
  },
};
