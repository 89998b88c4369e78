// Preloaded into a process. On exit, it writes the list of loaded files to file descriptor 3.

const { writeSync } = require('node:fs');

const LOADED_FD = 3;

process.once('exit', () => {
  const files = Object.keys(require.cache).filter((file) => file !== __filename);
  writeSync(LOADED_FD, JSON.stringify(files));
});
