// A write by the last of few and of many members.
import { Hub, identityOf } from "../lib/hub.js";
import type { Report } from "../lib/table.js";

const COUNTS = [10, 2000];
const REPEATS = 1000;
const COST_MAX = 1.2;

/** Returns the name of a new board. Its last editor, by time and by name, is "writer". */
async function boardWith(hub: Hub, count: number): Promise<string> {
  const url = `board-${count}`;
  await hub.rest("owner", "POST", "", { url, data: { n: 0 }, access: "members" });
  for (let n = 1; n <= count; n++) {
    const member = identityOf(n < count ? `user${n}` : "writer");
    await hub.rest("owner", "PUT", `/${url}/members/${encodeURIComponent(member)}`, { role: "editor" });
  }
  return url;
}

export async function measureMembers(syncline: string, rounds: number, report: Report): Promise<void> {
  await Hub.run([syncline], async (hub) => {
    const compare = async (way: string, jobs: ((n: number) => Promise<unknown>)[]): Promise<void> => {
      const [few, many] = await hub.costsOf(3 * rounds, REPEATS, jobs);
      report(`a ${way} write with 2,000 members`, `${(many / few).toFixed(2)}× the ${few.toFixed(0)} µs with 10`, `at most ${COST_MAX}×`, many <= COST_MAX * few);
    };
    const urls = await Promise.all(COUNTS.map((count) => boardWith(hub, count)));
    await compare("REST", urls.map((url) => (n) => hub.rest("writer", "PUT", `/${url}/data/n`, n)));
    const writer = hub.connect("writer");
    const boards = await Promise.all(urls.map((url) => writer.subscribe(url)));
    await compare("live", boards.map((board) => (n) => {
      board.data.set("n", n);
      return board.flush();
    }));
  });
}
