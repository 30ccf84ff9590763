// A file of 1 GB: the hub's memory, other clients' latency, and its CPU time beside nginx.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { cpuMicrosecondsOf, Hub, identityOf, median } from "../partial/hub.js";
const BYTES = 1e9;
const EDIT_EVERY_MS = 5;
const QUIET_MS = 5000;
const curl = async (...words) => (await promisify(execFile)("curl", ["--silent", "--show-error", "--fail", ...words])).stdout;
async function download(address) {
    assert.equal(Number(await curl("--output", "/dev/null", "--write-out", "%{size_download}", address)), BYTES);
}
const peakMegabytes = (pid) => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))[1]) / 1000;
/** Returns the 99th percentile of the milliseconds until an edit is acknowledged, while `work` runs. */
async function latencyDuring(notes, work) {
    let isOver = false;
    const over = work.finally(() => (isOver = true));
    const times = [];
    while (!isOver) {
        const start = performance.now();
        notes.value.turn = start;
        await notes.flush();
        times.push(performance.now() - start);
        await sleep(EDIT_EVERY_MS);
    }
    await over;
    return times.sort((a, b) => a - b)[Math.floor(times.length * 0.99)];
}
async function cpuDuring(pid, work) {
    const before = cpuMicrosecondsOf(pid);
    await work();
    return (cpuMicrosecondsOf(pid) - before) / 1000;
}
async function withNginx(folder, body) {
    const probe = createServer().listen(0, "127.0.0.1");
    await once(probe, "listening");
    const host = `127.0.0.1:${probe.address().port}`;
    await once(probe.close(), "close");
    const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`).join(" ");
    const http = `access_log off; sendfile on; tcp_nopush on; ${paths} server { listen ${host}; root ${folder}; }`;
    writeFileSync(join(folder, "nginx.conf"), `daemon off; master_process off; pid nginx.pid; events {} http { ${http} }`);
    const nginx = spawn("/usr/sbin/nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], { stdio: "inherit" });
    try {
        await curl("--head", "--retry", "5", "--retry-connrefused", `http://${host}/file`);
        await body(`http://${host}/file`, nginx.pid);
    }
    finally {
        nginx.kill();
    }
}
export async function measureFiles(syncline, rounds, report) {
    const folder = mkdtempSync(join(tmpdir(), "syncline-bench-"));
    for (let written = 0; written < BYTES; written += BYTES / 100)
        appendFileSync(join(folder, "file"), randomBytes(BYTES / 100), { flush: true });
    const measure = async (hub, nginxAddress, nginx) => {
        await hub.rest("owner", "POST", "", { url: "album" });
        const notes = await hub.connect("writer").create("notes");
        const address = (route) => `${hub.url.replace("ws", "http")}/api/v1/objects/album/${route}?identity=${identityOf("owner")}`;
        await latencyDuring(notes, sleep(1000));
        const memoryBefore = peakMegabytes(hub.pid);
        const measured = [];
        for (let round = 0; round <= rounds; round++) {
            const quiet = await latencyDuring(notes, sleep(QUIET_MS));
            const start = performance.now();
            const upload = curl("--request", "POST", "--upload-file", join(folder, "file"), address("files"));
            const uploading = await latencyDuring(notes, upload);
            const seconds = (performance.now() - start) / 1000;
            const file = address(`files/${JSON.parse(await upload).file}`);
            const downloading = await latencyDuring(notes, download(file));
            const [own, rival] = [await cpuDuring(hub.pid, () => download(file)), await cpuDuring(nginx, () => download(nginxAddress))];
            if (round > 0)
                measured.push([quiet, uploading, downloading, own, rival, seconds]);
        }
        const [quiet, uploading, downloading, own, rival, seconds] = measured[0].map((_, i) => median(measured.map((round) => round[i])));
        const memory = peakMegabytes(hub.pid) - memoryBefore;
        report("memory for uploading and downloading 1 GB", `${memory.toFixed(0)} MB`, "at most 64 MB", memory <= 64);
        report(`others' 99th percentile during the upload (${seconds.toFixed(0)} s)`, `${(uploading / quiet).toFixed(2)}× their ${quiet.toFixed(1)} ms`, "at most 2×", uploading <= 2 * quiet);
        report("the same during the download", `${(downloading / quiet).toFixed(2)}×`, "at most 2×", downloading <= 2 * quiet);
        report("CPU time of the download", `${(own / rival).toFixed(2)}× nginx's ${rival.toFixed(0)} ms`, "at most 2×", own <= 2 * rival);
    };
    try {
        await withNginx(folder, async (address, pid) => void (await Hub.run([syncline], (hub) => measure(hub, address, pid))));
    }
    finally {
        rmSync(folder, { recursive: true });
    }
}
