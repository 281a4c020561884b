import react from '@vitejs/plugin-react';
import { defineConfig } from 'vite';

// `make web` builds the files that the crate embeds. `npm run dev` serves them itself and forwards API calls to a running server.
export default defineConfig({
  // The server replaces ./ in the index by its base path.
  base: './',
  plugins: [react()],
  // The server replaces this by a new nonce in each response.
  html: { cspNonce: '__USHER_NONCE__' },
  build: {
    outDir: 'dist/ui',
    emptyOutDir: true,
    target: 'es2023',
    // Inlined files would need exceptions in the content security policy.
    assetsInlineLimit: 0,
    manifest: false,
    reportCompressedSize: false,
    chunkSizeWarningLimit: 700,
  },
  server: { proxy: { '/api': process.env.USHER_URL ?? 'http://127.0.0.1:4600' } },
});
