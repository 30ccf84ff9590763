// Lets <audio> and <video> continue when their link is renewed. A browser resets them for a new `src`,
// and they cannot keep the old link, because they fetch further ranges after it has expired.

/** Call this before the framework replaces the link `from` with `to`. It does not look into shadow roots. */
export function keepPlayback(from: string, to: string): void {
  const players = globalThis.document?.querySelectorAll<HTMLMediaElement>("audio, video") ?? [];
  players.forEach((player) => {
    const former = player.currentSrc;
    if (former.split("#")[0] !== from) return;
    const renewed = to + former.slice(from.length);
    restoreAtLoad(player, renewed);
    // A browser ignores a changed <source> until load() is called.
    player.querySelectorAll("source").forEach((source) => {
      if (source.src !== former) return;
      source.src = renewed;
      player.load();
    });
  });
}

function restoreAtLoad(player: HTMLMediaElement, link: string): void {
  let { currentTime, playbackRate, paused, ended } = player;
  // A program may pass the link on later, for example at a pause.
  const follow = (): void => {
    if (player.readyState > 0) ({ currentTime, playbackRate, paused, ended } = player);
  };
  const restore = (): void => {
    player.removeEventListener("timeupdate", follow);
    if (player.currentSrc !== link) return;
    player.playbackRate = playbackRate;
    // Seeking to the end would fire `ended` again.
    if (!ended) player.currentTime = currentTime;
    // The element reports a failed load itself.
    if (!paused) player.play().catch(() => {});
    else if (currentTime > 0) player.pause(); // overrides `autoplay`
  };
  player.addEventListener("timeupdate", follow);
  player.addEventListener("loadstart", restore, { once: true });
}
