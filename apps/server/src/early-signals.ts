/**
 * Must be imported first: without a handler, a SIGHUP that requests a reload would kill an agent that is still starting. The
 * signal can be ignored, because the agent has yet to read its configuration.
 */
if (process.argv[2] === 'agent') process.on('SIGHUP', () => undefined);
