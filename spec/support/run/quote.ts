/** Makes a text one word for Unix's shell. */
export const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`
