// `npm run fuzz [-- gossip|jobs|requests|api] [INPUTS [SEED]]`: runs the long versions of the fuzz tests; the default is
// gossip. Exits with 1 if an input was harmful or the memory kept growing.
import { startDevAgent } from '../kit/test-agent.js';
import { fuzzDescribedApi } from './described-api.js';
import { fuzzGossipInput } from './gossip-input.js';
import { fuzzRequests } from './api-requests.js';
import { fuzzJobFiles } from './job-files.js';

const words = process.argv.slice(2);
const name = /^\d*$/.test(words[0] ?? '') ? 'gossip' : words.shift();
const [inputs, seed = 1] = words.map(Number);

if (name === 'gossip') {
  for (const encrypted of [true, false]) {
    const report = await fuzzGossipInput({ inputs: Math.ceil((inputs ?? 1_000_000) / 2), seed, encrypted });
    console.log(
      `${encrypted ? 'encrypted' : 'plain'}: ${report.inputs} inputs, slowest ${report.slowestMs.toFixed(1)} ms, ` +
        `${report.amplification.toFixed(2)} bytes sent per byte, heap grew by ${report.heapGrowthMb.toFixed(1)} MiB after the warm-up`,
    );
  }
} else if (name === 'jobs') {
  const report = fuzzJobFiles({ inputs: inputs ?? 100_000, seed });
  console.log(
    `${report.inputs} job files, ${report.accepted} of them accepted, slowest ${report.slowestMs.toFixed(1)} ms:`,
  );
  console.log(report.slowest);
} else if (name === 'requests') {
  const agent = await startDevAgent({ settings: { logLevel: 'ERROR' } });
  const uncaught: unknown[] = [];
  process.on('uncaughtException', (error) => uncaught.push(error));
  const port = agent.agent.httpAddresses[0]?.port ?? 0;
  const { statuses, objections } = await fuzzRequests(
    { port, routes: agent.agent.routes },
    { requests: inputs ?? 100_000, seed },
  );
  await agent.stop();
  for (const [status, count] of [...statuses].toSorted(([a], [b]) => a - b)) console.log(`${status}: ${count}`);
  for (const problem of [...objections, ...uncaught]) console.error(problem);
  process.exit(objections.length + uncaught.length === 0 ? 0 : 1);
} else if (name === 'api') {
  const { statuses, objections } = await fuzzDescribedApi({ requests: inputs ?? 10_000, seed });
  for (const [status, count] of [...statuses].toSorted(([a], [b]) => a - b)) console.log(`${status}: ${count}`);
  for (const problem of objections) console.error(problem);
  process.exit(objections.length === 0 ? 0 : 1);
} else {
  console.error(`there is nothing to fuzz called "${name}"; there are gossip, jobs, requests and api`);
  process.exitCode = 1;
}
