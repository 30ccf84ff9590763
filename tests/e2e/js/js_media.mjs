// Recordings that useFileUrl links, in Chromium with React, Vue and Svelte.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import test from "node:test";
import { build } from "esbuild";
import { compile } from "svelte/compiler";
import { DEADLINE } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const PLAYERS = `h("div", null, h("video", { src: url }), h("audio", { src: url && url + "#t=1", autoPlay: true }),
  url && h("video", null, h("source", { src: url })))`;
const SVELTE = `<script>
    import { useFileUrl } from "@syncline/client/svelte";
    const link = useFileUrl(board, file);
    const { url } = $derived(link.current);
  </script>
  <video src={url}></video><audio src={url && url + "#t=1"} autoplay></audio>
  {#if url}<video><source src={url} /></video>{/if}`;
const PROGRAMS = {
  react: `import { useFileUrl } from "@syncline/client/react";
    import { createElement as h } from "react";
    import { createRoot } from "react-dom/client";
    createRoot(root).render(h(() => { const { url } = useFileUrl(board, file); return ${PLAYERS}; }));`,
  vue: `import { useFileUrl } from "@syncline/client/vue";
    import { createApp, h } from "vue";
    createApp({ setup() { const link = useFileUrl(board, file); return () => { const { url } = link.value; return ${PLAYERS}; }; } }).mount(root);`,
  svelte: `import { mount } from "svelte";
    ${compile(SVELTE, { name: "Players" }).js.code}
    mount(Players, { target: document.body });`,
};

/** Twenty minutes of silence as a WAV file: mono, with 8,000 bytes a second. */
function recording() {
  const wave = Buffer.alloc(44 + 1200 * 8000, 128);
  wave.write("RIFF....WAVEfmt ....................data");
  wave.writeUInt32LE(wave.length - 8, 4);
  [16, 0x10001, 8000, 8000, 0x80001].forEach((field, i) => wave.writeUInt32LE(field, 16 + 4 * i));
  wave.writeUInt32LE(wave.length - 44, 40);
  return wave;
}

const server = createServer((_, response) => response.end('<!doctype html><div id="root"></div>'));
await once(server.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${server.address().port}`;
const browser = await launchChromium(["--autoplay-policy=no-user-gesture-required"]);
test.after(() => browser.close().then(() => server.close()));

for (const [framework, program] of Object.entries(PROGRAMS)) {
  test(`${framework}: players keep their position, speed and pause with a new link`, async (t) => {
    let hub = await startHub();
    const ann = syncer(hub, "ann");
    t.after(() => Promise.all([ann.close(), hub.stop()]));
    const board = await ann.create(unique());
    const { file } = await board.upload(recording(), { type: "audio/wav" });
    const contents = `import { Syncer } from "@syncline/client";
      const board = await new Syncer({ url: "${hub.url}" }).subscribe("${board.url}");
      const file = "${file}";
      ${program}`;
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: resolve() },
      alias: { react: "react" },
      bundle: true,
      format: "esm",
      write: false,
    });
    const page = await browser.newPage();
    t.after(() => page.close());
    await page.goto(origin);
    await page.addScriptTag({ type: "module", content: outputFiles[0].text });
    const players = page.locator("audio, video");
    const haveLoaded = (former) =>
      [...document.querySelectorAll("audio, video")].filter(
        ({ readyState, currentSrc }) => readyState > 3 && !currentSrc.startsWith(former),
      ).length === 3;
    const loaded = (former = "none") =>
      page.waitForFunction(haveLoaded, former, { timeout: DEADLINE });

    await loaded();
    await players.evaluateAll((all) => {
      for (const player of all) Object.assign(player, { currentTime: 600, playbackRate: 1.5 });
      return Promise.all([all[0].play(), all[1].pause(), all[2].play()]);
    });
    for (let round = 0; round < 2; round++) {
      const former = await players.first().getAttribute("src");
      await hub.stop();
      // This ends all links.
      rmSync(resolve(hub.data, "links.key"));
      hub = await startHub({ port: hub.port, data: hub.data });
      await loaded(former);
      assert.deepEqual(
        await players.evaluateAll((all) =>
          all.map((one) => [one.currentTime >= 600, one.playbackRate, one.paused]),
        ),
        [false, true, false].map((paused) => [true, 1.5, paused]),
      );
    }
  });
}
