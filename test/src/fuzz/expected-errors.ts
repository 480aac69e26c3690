/** Texts of server errors that Nomad returns, too. */
const EXPECTED = [
  /^\d+ errors? occurred:\n\t\* /,
  /^No path to region$/,
  /^No cluster leader$/,
  /^node lookup failed: UUID must be 36 characters$/,
  /^unknown Nomad server /,
  /^1\/1 nodes reported failure$/,
  /^illegal base64 data/,
  /(^|: )cpu profiling already in use\n?$/,
  /(^|: )execution tracer already enabled\n?$/,
  /^exec: "journalctl": /,
  /^Invalid method$/,
  /^eval broker is enabled; eval broker must be paused to delete evals$/,
  / was not found in the Raft configuration$/,
  / are not supported$/,
  /^(Nomad )?Enterprise only( endpoint)?$/,
  /^task group volume claim does not exist$/,
  /^(volume validation failed|cannot register volume|no such volume): /,
  /^volume .* is in nonexistent namespace /,
  /^could not place volume /,
  /^(volume not found|validation|no CSI plugin named): /,
  /^missing volume definition$/,
  // Nomad has the same status for these, with `no such plugin`.
  /^missing (plugin|snapshot) id$/,
  /^can't evaluate \w+ job$/,
  /^cannot update job from type /,
  /^field 'Dispatched' is read-only$/,
  /^\{("client":\{"ok":\w+,"message":"[^"]*"\},?)?("server":\{"ok":\w+,"message":"[^"]*"\})?\}$/,
];

/** Whether a response with a status of 500 or more is not the agent's fault. */
export const isExpectedError = (text: string): boolean => EXPECTED.some((pattern) => pattern.test(text));
