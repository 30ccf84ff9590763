// A hub in another process, for the benchmarks of a client.
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Runs `body` with the HOST:PORT of a new hub, then ends the hub and deletes its data. */
export async function withHub (command, body) {
  const directory = mkdtempSync(join(tmpdir(), 'syncline-bench-'))
  const hub = spawn(command, ['hub', '--listen', '127.0.0.1:0', '--data', directory], { stdio: ['ignore', 'ignore', 'pipe'] })
  try {
    await body(await new Promise((resolve, reject) => {
      hub.on('error', reject).on('exit', () => reject(new Error('the hub ended')))
      hub.stderr.on('data', text => /listening on (\S+:\d+)/.exec(text)?.slice(1).forEach(resolve))
    }))
  } finally {
    hub.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true })
  }
}
