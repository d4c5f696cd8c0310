// Builds into packages/node/page, which is checked in so that installing from git needs no bundler.
import { defineConfig } from 'vite';

export default defineConfig({
  root: import.meta.dirname,
  // Relative URLs let the console be served under any path.
  base: './',
  publicDir: 'public',
  plugins: [
    {
      // uPlot throws on import if the browser's language is one that Intl refuses, such as en-US@posix.
      name: 'uplot-in-english',
      transform: (code, id) => (id.endsWith('uPlot.esm.js') ? code.replace('nav.language', "'en'") : null),
    },
  ],
  build: {
    outDir: '../node/page',
    emptyOutDir: true,
    modulePreload: false,
    assetsInlineLimit: 0,
    rollupOptions: {
      output: {
        entryFileNames: 'console/app.js',
        assetFileNames: (asset) =>
          asset.names?.[0]?.endsWith('.css') ? 'console/app.css' : 'console/[name][extname]',
      },
    },
  },
});
