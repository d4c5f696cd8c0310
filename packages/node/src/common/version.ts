/** The version of this build, as in its package.json. */
export const VERSION = '0.1.0';
