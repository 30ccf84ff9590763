// An interval that keeps its pace in a background tab.

/**
 * Calls `tick` every `milliseconds`, until the returned function is called. In a hidden page, Chromium runs
 * a timer only once a minute if it has repeated five times, and others once a second. So there a
 * message starts the timer again after each call.
 */
export function steadyInterval(milliseconds: number, tick: () => void): () => void {
  let timer: ReturnType<typeof setInterval> | undefined = setInterval(run, milliseconds);
  function run(): void {
    if (globalThis.document?.hidden && globalThis.MessageChannel) {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => {
        port1.close();
        clearInterval(timer);
        timer &&= setInterval(run, milliseconds);
      };
      port2.postMessage(null);
    }
    tick();
  }
  return () => {
    clearInterval(timer);
    timer = undefined;
  };
}
