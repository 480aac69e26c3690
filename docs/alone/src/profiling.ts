import { createProfiler } from '@steppe/profiling';

function sortPrices(): void {
  Array.from({ length: 20_000 }, (_, i) => (i * 7919) % 20_011).sort((a, b) => a - b);
}

const profiler = createProfiler();
const work = setInterval(sortPrices, 1);
const { bytes } = await profiler.profile({ seconds: 1, format: 'collapsed' });
clearInterval(work);
console.log('busy in sortPrices:', Buffer.from(bytes).includes('sortPrices'));
console.log('other profiles:', profiler.names);
await profiler.close();
