// Drags the elements that have a `data-node`. A finger rests on one first, so that a swipe still scrolls.
const HOLD_MS = 250;
/** A pointer that moves less than this is resting. */
const SLOP_PX = 8;
/** This close to an edge, a drag scrolls. */
const EDGE_PX = 40;

type OnDrop = (id: string, target: string) => void;

/** Returns the function that ends this. */
export function watchDrags(area: HTMLElement, onDrop: OnDrop): () => void {
  const watching = new AbortController();
  const options = { signal: watching.signal, passive: false };
  area.addEventListener("pointerdown", (event) => {
    const node = (event.target as Element).closest<HTMLElement>("[data-node], input");
    if (node?.dataset.node && event.isPrimary && event.button === 0) follow(area, node, event, onDrop);
  }, options);
  // Only a listener from before the touch can keep it from scrolling.
  for (const name of ["touchmove", "contextmenu"]) {
    area.addEventListener(name, (event) => area.querySelector(".dragged") && event.cancelable && event.preventDefault(), options);
  }
  return () => watching.abort();
}

/** Follows one pointer until it is released. */
function follow(area: HTMLElement, node: HTMLElement, down: PointerEvent, onDrop: OnDrop) {
  const following = new AbortController();
  const grabbed = node.getBoundingClientRect();
  let { x, y } = down;
  let frame = 0;
  let target: HTMLElement | null | undefined;

  const aim = () => {
    target?.classList.remove("target");
    target = document.elementFromPoint(x, y)?.closest<HTMLElement>("[data-node]");
  };
  const draw = () => {
    node.classList.add("dragged");
    node.style.translate = "";
    const { left, right, top, bottom } = area.getBoundingClientRect();
    area.scrollBy(speed(x, left, right), speed(y, top, bottom));
    scrollBy(0, speed(y, 0, innerHeight));
    const home = node.getBoundingClientRect();
    node.style.translate = `${x - down.x + grabbed.x - home.x}px ${y - down.y + grabbed.y - home.y}px`;
    aim();
    target?.classList.add("target");
    frame = requestAnimationFrame(draw);
  };
  const hold = down.pointerType === "mouse" ? undefined : setTimeout(draw, HOLD_MS);
  const end = () => {
    following.abort();
    clearTimeout(hold);
    cancelAnimationFrame(frame);
    aim();
    node.classList.remove("dragged");
    node.style.translate = "";
  };
  const on = (name: "pointermove" | "pointerup" | "pointercancel", listener: (event: PointerEvent) => void) =>
    addEventListener(name, (event) => event.pointerId === down.pointerId && listener(event), { signal: following.signal });

  on("pointermove", (event) => {
    ({ x, y } = event);
    if (frame || Math.hypot(x - down.x, y - down.y) < SLOP_PX) return;
    if (hold) end();
    else draw();
  });
  on("pointerup", () => {
    end();
    const isHome = node.contains(document.elementFromPoint(x, y));
    if (frame && target && !isHome) onDrop(node.dataset.node!, target.dataset.node!);
  });
  on("pointercancel", end);
}

/** The pixels to scroll in one frame. */
const speed = (at: number, start: number, end: number) => (Math.max(0, at - end + EDGE_PX) - Math.max(0, start + EDGE_PX - at)) / 3;
