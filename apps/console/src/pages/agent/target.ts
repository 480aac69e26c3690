/** The agent that a request is for, as its parameters. */
export type Target = { readonly node_id?: string; readonly server_id?: string };
