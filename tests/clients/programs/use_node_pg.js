// Insert rows through node-pg's connection pool.
import { Pool } from "pg";
import { DATABASE_URL, NAME, log, record, repeat } from "./progress.js";

const pool = new Pool({ connectionString: DATABASE_URL }).on("error", log);
await repeat(async (began) => {
  await pool.query("INSERT INTO visits VALUES ($1)", [NAME]);
  record(began);
});
