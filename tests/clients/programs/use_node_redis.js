// Write a key, and send its value to a subscriber.
import { createClient } from "redis";
import { NAME, REDIS_URL, log, record, repeat } from "./progress.js";

const client = await createClient({ url: REDIS_URL }).on("error", log).connect();
const subscriber = await client.duplicate().on("error", log).connect();
await subscriber.subscribe(NAME, record);
await repeat(async (began) => {
  await client.set(NAME, String(began));
  await client.publish(NAME, await client.get(NAME));
});
