import { createWorkPool } from '@steppe/scheduler/pool';

const payments = createWorkPool({
  size: 2,
  retries: 3,
  handle: async (cents: number, { attempt }) => {
    if (cents > 1_000 && attempt === 1) throw new Error('the bank is busy');
    return `charged ${cents} in attempt ${attempt}`;
  },
});
// The payments of one customer run one at a time, in order. Others overtake them.
const charge = (customer: string, cents: number) => payments.run(cents, { key: customer }).then(console.log);
await Promise.all([charge('ada', 4_200), charge('ada', 300), charge('bob', 500)]);
await payments.close();
