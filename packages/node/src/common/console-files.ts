/** The built console. These URLs also hold from a chunk of the bundled package, which is as deep as this folder. */
export const CONSOLE_FILES: Readonly<Record<string, { readonly url: URL; readonly type: string }>> = {
  '/': { url: new URL('../../page/index.html', import.meta.url), type: 'text/html; charset=utf-8' },
  '/console/app.js': {
    url: new URL('../../page/console/app.js', import.meta.url),
    type: 'text/javascript; charset=utf-8',
  },
  '/console/app.css': {
    url: new URL('../../page/console/app.css', import.meta.url),
    type: 'text/css; charset=utf-8',
  },
  '/console/icon.svg': {
    url: new URL('../../page/console/icon.svg', import.meta.url),
    type: 'image/svg+xml',
  },
};
