import { jobSpec } from '@steppe/testing';

/** The request that registers a job for a datacenter without nodes, so that nothing runs. */
export const waitingJob = (ID: string, Meta: Readonly<Record<string, string>> = {}): object => ({
  Job: jobSpec(ID, {
    job: { Meta, Datacenters: ['nowhere'] },
    group: { Name: 'main' },
    task: { Config: { command: 'true' } },
  }),
});
