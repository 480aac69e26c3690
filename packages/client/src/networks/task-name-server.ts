/** Port: a DNS server on the node for tasks with their own network or files. */
export interface TaskNameServer {
  /**
   * Called before each start of such a task, unless its job names servers. Never rejects.
   * @returns the address at which it serves port 53; `undefined` if it cannot, and the task gets the node's servers
   */
  address(): Promise<string | undefined>;
}
