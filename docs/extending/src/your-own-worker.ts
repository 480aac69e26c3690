import { runWorker } from '@steppe/worker';
import { greetingModule } from './add-a-route.js';
import { limitedRawExecModule } from './limit-a-task-driver.js';

await runWorker({
  name: 'acme-worker',
  version: '1.2.0',
  modules: [greetingModule, limitedRawExecModule(['/bin/echo'])],
});
