/** The version of this build, as in its package.json. */
export const RELEASE_VERSION = '0.1.0';
