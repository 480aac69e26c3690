/** The request that registers a job for a datacenter without nodes, so that nothing runs. */
export const waitingJob = (ID: string, Meta: Readonly<Record<string, string>> = {}): object => ({
  Job: {
    ID,
    Meta,
    Datacenters: ['nowhere'],
    TaskGroups: [{ Name: 'main', Tasks: [{ Name: 'main', Driver: 'raw_exec', Config: { command: 'true' } }] }],
  },
});
