/**
 * The built files of the web console, by request path. The relative URLs also resolve from a chunk of the bundled
 * package, which is at the same directory depth as this file.
 */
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
