// Write a key, and send its value to a subscriber.
import Redis from "ioredis";
import { NAME, REDIS_URL, log, record, repeat } from "./progress.js";

const client = new Redis(REDIS_URL).on("error", log);
const subscriber = new Redis(REDIS_URL).on("error", log);
subscriber.on("message", (_channel, began) => record(began));
await subscriber.subscribe(NAME);
await repeat(async (began) => {
  await client.set(NAME, began);
  await client.publish(NAME, await client.get(NAME));
});
