const PAGE_SIZE = 50;

/** Returns the query parameters for one page of a list that belongs to a job or a node. */
export const newestPage = (from = '') => ({ paged: true, per_page: PAGE_SIZE, next_token: from });
