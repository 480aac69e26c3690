// Measures the CPU time of tasks that use Vault, of logins, and of pushed metrics, compared with Nomad.
import { hasVault } from '@steppe/testing';
import { loginCosts } from './integrations/logins.js';
import { pushCosts } from './integrations/statsd-push.js';
import { vaultTaskCosts } from './integrations/vault-tasks.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { table } from './statistics.js';

type Costs = (product: Product, sizes: readonly number[]) => Promise<readonly number[]>;

/** Measures at a size, and at ten times that size. */
async function measureRows(costs: Costs, size: number, title: (size: string) => string): Promise<string[][]> {
  const sizes = [size, 10 * size];
  const ours = await costs('Steppe', sizes);
  const theirs = hasNomad ? await costs('Nomad', sizes) : [];
  return sizes.map((each, at) => {
    const [own = Number.NaN, other] = [ours[at], theirs[at]];
    const compared = other === undefined ? ['–', '–'] : [other.toFixed(1), (own / other).toFixed(2)];
    return [title(each.toLocaleString('en-US')), own.toFixed(1), ...compared];
  });
}

export async function run(): Promise<string> {
  const rows = [
    ...(hasVault ? await measureRows(vaultTaskCosts, 10, (size) => `a task with a secret from Vault, of ${size}`) : []),
    ...(await measureRows(loginCosts, 10, (size) => `a login with a JWT, with ${size} binding rules`)),
    ...(await measureRows(pushCosts, 300, (size) => `an idle second with DogStatsD and ${size} jobs`)),
  ];
  const result = table(['CPU time of the agent', 'Steppe, ms', 'Nomad, ms', 'ratio'], rows);
  return hasNomad ? result : `${result}\n\n${NO_NOMAD}`;
}
