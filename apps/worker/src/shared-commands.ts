// A dynamic import of the whole entry would bring the server's commands into the worker's bundle.
export { runWorkerCommand } from '@steppe/cli/internal';
