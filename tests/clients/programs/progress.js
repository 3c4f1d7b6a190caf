// The equivalent of progress.py.
import { appendFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

export const { NAME, REDIS_URL, DATABASE_URL } = process.env;

export const record = (began) => appendFileSync(process.env.PROGRESS, `${began} ${Date.now() / 1000}\n`);

// Node.js ends a process if an "error" event has no listener.
export const log = (error) => console.log(String(error));

export async function repeat(request) {
  for (;;) {
    await request(Date.now() / 1000).catch(log);
    await setTimeout(1000);
  }
}
