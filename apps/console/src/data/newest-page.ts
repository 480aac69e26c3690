const PAGE_SIZE = 50;

/** The parameters for one page of a job's or a node's list. Servers up to 0.3.0 send all of it, the oldest first. */
export const newestPage = (from = '') => ({ paged: true, per_page: PAGE_SIZE, next_token: from });
