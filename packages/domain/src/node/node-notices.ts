/** Begin parts of a node's status description. */
export const KEPT_DATA_NOTICE = 'It keeps the data of allocations that the servers do not know';
export const COPY_NOTICE = 'A copy of this node is held back';
export const MISSING_VOLUMES_NOTICE = 'It lacks the directories of host volumes';

/** Begins the refusal of a machine whose node is in use. */
export const COPY_REFUSAL = 'another machine runs as this node';
/** Begins the health message of a server whose identity is in use. */
export const SERVER_COPY_REFUSAL = 'this server is a copy of the one that runs at';
