// Logs in with Apache's Node.js driver: login.js ADDRESS PASSWORD CA_FILE
// Prints what the role app gets with a wrong password, and with the right one over TLS.
const fs = require("fs");
const { Client, errors, types } = require("cassandra-driver");

const [address, password, caFile] = process.argv.slice(2);
const options = { contactPoints: [address], localDataCenter: "datacenter1", keyspace: "app" };

async function main() {
  const stranger = new Client({ ...options, credentials: { username: "app", password: "wrong" } });
  await stranger.connect().catch((error) => {
    if (Object.values(error.innerErrors).every((e) => e instanceof errors.AuthenticationError)) {
      console.log("refused");
    }
  });
  await stranger.shutdown();

  const client = new Client({
    ...options,
    credentials: { username: "app", password },
    sslOptions: { ca: fs.readFileSync(caFile), rejectUnauthorized: true },
  });
  // The driver reads at LOCAL_ONE, from any replica.
  const atAll = { prepare: true, consistency: types.consistencies.all };
  await client.execute("INSERT INTO t (k, v) VALUES (?, ?)", [2, "b"], atAll);
  console.log((await client.execute("SELECT v FROM t WHERE k = 2")).first().v);
  await client.execute("DROP TABLE t").catch((error) => {
    if (error.code === types.responseErrorCodes.unauthorized) {
      console.log("unauthorized");
    }
  });
  await client.shutdown();
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
