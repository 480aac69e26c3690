// Preload of a `node` driver task in a thread. Programs that bundle an agent name it as an entry point of its own.
// oxlint-disable-next-line import/no-unassigned-import -- a preload acts when it is loaded
import './node-task.js';
