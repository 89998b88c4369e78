import { EXIT } from './failure.ts';

/** The process as a command sees it. */
export interface Session {
  /** Registers a handler for a graceful shutdown. Without a handler, an interrupt ends the process at once. */
  onInterrupt(stop: () => void): void;
  /** Sets the exit code for the end of the command; 0 by default. */
  setExitCode(code: number): void;
  /** Sets a line for stderr that follows all other output of the command. */
  setLastLine(line: string): void;
  /** Commands get URLs without their secrets. This gives such an argument as it was typed, to send a request. */
  revealed(value: string): string;
}

/** Aborts when the user interrupts the command. From then on, an interrupt no longer ends the process at once. */
export function interruption(session: Session): AbortSignal {
  const abort = new AbortController();
  session.onInterrupt(() => abort.abort());
  return abort.signal;
}

let interrupted: AbortController | undefined;

/** Aborts at the first interrupt of a command that shuts down gracefully. Undefined if an interrupt ends the process anyway. */
export function firstInterrupt(): AbortSignal | undefined {
  return interrupted?.signal;
}

/**
 * Asks a command to shut down gracefully at the first Ctrl-C (or SIGTERM); the second ends it. Without this call, signals end
 * the process as usual, however busy it is.
 */
export function onInterrupt(stop: () => void): void {
  interrupted ??= new AbortController();
  let pendingStop: (() => void) | undefined = stop;
  const interrupt = () => {
    if (pendingStop === undefined) process.exit(EXIT.interrupted);
    const stopNow = pendingStop;
    pendingStop = undefined;
    stopNow();
    interrupted?.abort();
  };
  process.on('SIGINT', interrupt);
  process.on('SIGTERM', interrupt);
}
