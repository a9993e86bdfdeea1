// Prints the traces of requests as JSON, as Apache's Node.js driver reads them.
// traces.js ADDRESS PASSWORD
const { Client } = require("cassandra-driver");

async function main() {
  const client = new Client({
    contactPoints: [process.argv[2]],
    localDataCenter: "datacenter1",
    keyspace: "app",
    credentials: { username: "app", password: process.argv[3] },
  });
  const traces = [];
  for (const statement of ["INSERT INTO t (k, v) VALUES (1, 'a')", "SELECT v FROM t WHERE k = 1"]) {
    const result = await client.execute(statement, [], { traceQuery: true });
    const trace = await client.metadata.getTrace(result.info.traceId);
    traces.push({
      request: trace.requestType,
      query: trace.parameters.query,
      coordinator: String(trace.coordinator),
      client: String(trace.clientAddress),
      micros: trace.duration,
      started: trace.startedAt.getTime() / 1000,
      events: trace.events.map((event) => ({
        activity: event.activity,
        source: String(event.source),
        micros: event.elapsed,
      })),
    });
  }
  console.log(JSON.stringify(traces));
  await client.shutdown();
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
