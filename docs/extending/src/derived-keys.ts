import { ContainerModule, defineExtension, TemplateFunction } from '@steppe/extension';
import { createHmac } from 'node:crypto';

/** `{{ derivedKey "cookies" }}` is the same in all allocations of a job, and no other job can compute it. */
export default defineExtension({
  setup: ({ config: { seed } }) => {
    if (typeof seed !== 'string' || seed.length < 16) throw new Error('seed must have at least 16 characters');
    return new ContainerModule(({ bind }) => {
      bind(TemplateFunction).toConstantValue({
        name: 'derivedKey',
        call([purpose], { namespace, jobId }) {
          if (typeof purpose !== 'string') throw new Error('the purpose must be a string');
          return createHmac('sha256', seed)
            .update(JSON.stringify([namespace, jobId, purpose]))
            .digest('hex');
        },
      });
    });
  },
});
