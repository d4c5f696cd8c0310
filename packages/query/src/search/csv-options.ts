/** Options of csv-stringify. Text that a spreadsheet would run as a formula gets an apostrophe; a negative number does not. */
export const SPREADSHEET_CSV = {
  escape_formulas: true,
  quoted_match: /[\r;\t]/,
  cast: {
    number: (value: number) => ({ value: String(value), escape_formulas: false }),
    boolean: String,
  },
} as const;
