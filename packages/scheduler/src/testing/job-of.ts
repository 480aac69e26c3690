import { canonicalJob, JOB_WIRE, type Job } from '@steppe/domain';
import { groupSpec } from '@steppe/testing';

const TASK = { Config: { command: 'sleep' }, Resources: { CPU: 500, MemoryMB: 256 } };

/** The group `front` with one task that asks for 500 MHz and 256 MB. Changes use the field names of the API. */
export const groupOf = (changes: object = {}, task: object = {}) => groupSpec(changes, { ...TASK, ...task });

/** The canonical form of the job `web`, as if received by the API. Changes use the field names of the API. */
export const jobOf = (changes: object = {}): Job =>
  canonicalJob(
    JOB_WIRE.decode({ ID: 'web', Type: 'service', TaskGroups: [groupOf()], JobModifyIndex: 1, ...changes }, 'Job'),
    { priority: 50, region: 'global' },
  );
