// Loaded into a process before its program: writes to file descriptor 3 the files that the process has loaded when it ends.

const { writeSync } = require('node:fs');

const LOADED_FD = 3;

process.once('exit', () => {
  const files = Object.keys(require.cache).filter((file) => file !== __filename);
  writeSync(LOADED_FD, JSON.stringify(files));
});
