/** The oldest minor version of etcd that servers can use. */
export const OLDEST_ETCD = '3.4';
