/** The message of the drain with which `steppe leave` takes a node out of its region. */
export const DEPARTURE_MESSAGE = 'left the cluster';
