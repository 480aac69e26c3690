/** Bounds text that a node or an operator has chosen. */
export const shortened = (text: string, max: number): string => (text.length > max ? `${text.slice(0, max)}...` : text);
