const PAGE_SIZE = 50;

/** The parameters for one page of a job's or a node's list. */
export const newestPage = (from = '') => ({ paged: true, per_page: PAGE_SIZE, next_token: from });
