// Reads SELECT * with gocql while columns come and go. Usage: columns.go ADDRESS PASSWORD
package main

import (
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func connect(version int) *gocql.Session {
	cluster := gocql.NewCluster(os.Args[1])
	cluster.Authenticator = gocql.PasswordAuthenticator{Username: "admin", Password: os.Args[2]}
	cluster.ProtoVersion = version
	cluster.Timeout, cluster.ConnectTimeout = time.Minute, time.Minute
	session, err := cluster.CreateSession()
	check(err)
	return session
}

func read(session *gocql.Session) map[string]interface{} {
	row := map[string]interface{}{}
	check(session.Query("SELECT * FROM app.users WHERE id = ?", 1).MapScan(row))
	if row["name"] != "Zoë" {
		log.Fatal("wrong columns: ", row)
	}
	return row
}

func main() {
	admin := connect(4)
	run := func(cql string, values ...interface{}) { check(admin.Query(cql, values...).Exec()) }
	run("CREATE TYPE app.place (city text)")
	run("CREATE TABLE app.users (id int PRIMARY KEY, name text, place frozen<place>)")
	batch := admin.NewBatch(gocql.LoggedBatch)
	batch.Query("INSERT INTO app.users (id, name) VALUES (?, ?)", 1, "Zoë")
	check(admin.ExecuteBatch(batch))

	var done atomic.Bool
	var readers sync.WaitGroup
	sessions := []*gocql.Session{connect(3), connect(4)}
	for i := 0; i < 16; i++ {
		session := sessions[i%2]
		read(session)
		readers.Add(1)
		go func() {
			defer readers.Done()
			for !done.Load() {
				read(session)
			}
		}()
	}
	for i := 0; i < 3; i++ {
		run(fmt.Sprintf("ALTER TABLE app.users ADD hash%d text", i))
		run(fmt.Sprintf("UPDATE app.users SET hash%d = 'secret' WHERE id = 1", i))
		run(fmt.Sprintf("ALTER TABLE app.users DROP hash%d", i))
	}
	done.Store(true)
	readers.Wait()

	// The first client prepares the statement again. The second must learn of the field too.
	move := "UPDATE app.users SET place = ? WHERE id = 1"
	for round := 0; round < 2; round++ {
		for i := 0; i < 8; i++ {
			place := map[string]interface{}{"city": "Bern", "zip": i}
			check(sessions[i/4].Query(move, place).Exec())
		}
		if round == 0 {
			run("ALTER TYPE app.place ADD zip int")
		}
	}
	for _, session := range sessions {
		fmt.Println(read(session))
	}
}
