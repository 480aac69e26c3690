#!/usr/bin/env node
import { runWorker } from './run-worker.js';

await runWorker();
