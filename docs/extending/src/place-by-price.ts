import { ContainerModule, defineExtension, PlacementRule } from '@steppe/extension';

/** Keeps jobs off nodes that cost more than their budget, and prefers cheap nodes. */
export default defineExtension({
  setup: ({ config }) => {
    const highest = Number(config['highest_price']);
    if (!(highest > 0)) throw new Error('highest_price must be a number above 0');
    const priceOf = (meta: Readonly<Record<string, string>>): number => Number(meta['price']) || highest;
    return new ContainerModule(({ bind }) => {
      bind(PlacementRule).toConstantValue({
        name: 'price',
        appliesTo: ({ job }) => job.meta['budget'] !== undefined,
        isFeasible: ({ node, job }) => priceOf(node.meta) <= Number(job.meta['budget']) || { reason: 'over budget' },
        score: ({ node }) => Math.max(-1, Math.min(1, 1 - (2 * priceOf(node.meta)) / highest)),
      });
    });
  },
});
