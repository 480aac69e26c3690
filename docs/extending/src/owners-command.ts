import { CliCommand, ContainerModule, defineCommand, defineExtension } from '@steppe/extension';

export default defineExtension({
  setup: ({ config }) => {
    const key = typeof config['key'] === 'string' ? config['key'] : 'owner';
    const command = defineCommand({
      name: 'job owners',
      synopsis: 'list jobs with their owners',
      help: `Lists jobs with the value of "${key}" in their meta block.`,
      flags: { strict: { kind: 'bool', usage: 'exit with 2 if a job has no owner' } },
      takes: '[<job prefix>]',
      run: async ({ flags, args: [prefix], client, stdout }) => {
        const jobs = await client.get('/v1/jobs', { prefix, meta: true });
        for (const { ID, Meta } of jobs) stdout.write(`${ID}: ${Meta?.[key] ?? 'nobody'}\n`);
        return flags.strict === true && jobs.some(({ Meta }) => Meta?.[key] === undefined) ? 2 : 0;
      },
    });
    return new ContainerModule(({ bind }) => void bind(CliCommand).toConstantValue(command));
  },
});
