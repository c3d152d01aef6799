// Preloaded by `measureCommand`. It is CommonJS, because the ES module loader takes time to start.
process.on('exit', () => {
  require('node:fs').writeFileSync(
    process.env.BENCH_USAGE,
    JSON.stringify(process.resourceUsage()),
  );
});
