import { LAUNCH_OPTIONS } from './page.mjs';

export default {
  projects: ['claims', 'benchmarks'].map((name) => ({ name, testDir: name })),
  testMatch: '*.mjs',
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  timeout: 300_000,
  reporter: 'list',
  outputDir: '../node_modules/.cache/playwright',
  use: { launchOptions: LAUNCH_OPTIONS },
};
