// Runs the seeds that it is sent.
import { parentPort } from 'node:worker_threads';
import { runSeed } from './batch.js';

parentPort?.on('message', (seed: number) => void runSeed(seed).then((result) => parentPort?.postMessage(result, [])));
