/** Cuts a text that comes from users, so that it cannot fill the page. */
export const shortened = (text: string, limit: number): string =>
  text.length <= limit ? text : `${text.slice(0, limit - 3)}...`;

/** Agents begin many messages in lower case. */
export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
