// An ordinary key-value server on HashiCorp's Raft library. Build it beside its scenario:
//
//	lockstep program hashicorp_raft --fetch
//	GO111MODULE=off CGO_ENABLED=0 \
//	GOPATH=$HOME/.cache/lockstep/packages/golang-github-hashicorp-raft-boltdb-dev/usr/share/gocode:/usr/share/gocode \
//	go build hashicorp_raft.go
//
// Usage: hashicorp_raft HTTP_ADDRESS RAFT_ADDRESS MEMBER_ADDRESS...
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

// Reads go through the log too, which makes them linearizable.
type request struct{ Method, Key, Value string }

type store map[string]string
type snapshot []byte

func (s store) Apply(entry *raft.Log) interface{} {
	var r request
	must(json.Unmarshal(entry.Data, &r))
	if r.Method == http.MethodPut {
		s[r.Key] = r.Value
	}
	return s[r.Key]
}

func (s store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s)
	return snapshot(data), err
}

// Keys are never removed, so a snapshot has all that the store has.
func (s store) Restore(from io.ReadCloser) error { return json.NewDecoder(from).Decode(&s) }

func (s snapshot) Persist(to raft.SnapshotSink) error {
	if _, err := to.Write(s); err != nil {
		return err
	}
	return to.Close()
}

func (s snapshot) Release() {}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start(own string, members []string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(own)
	transport, err := raft.NewTCPTransport(own, nil, 3, 2*time.Second, os.Stderr)
	must(err)
	entries, err := raftboltdb.NewBoltStore("raft.db")
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	must(err)
	node, err := raft.NewRaft(config, store{}, entries, entries, snapshots, transport)
	must(err)
	var cluster raft.Configuration
	for _, member := range members {
		cluster.Servers = append(cluster.Servers,
			raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	if err := node.BootstrapCluster(cluster).Error(); err != raft.ErrCantBootstrap {
		must(err)
	}
	return node
}

func main() {
	node := start(os.Args[2], os.Args[3:])
	must(http.ListenAndServe(os.Args[1], http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		entry, err := json.Marshal(request{r.Method, r.URL.Path, string(value)})
		must(err)
		result := node.Apply(entry, time.Second)
		switch err := result.Error(); err {
		case nil:
			io.WriteString(w, result.Response().(string))
		case raft.ErrNotLeader:
			http.Error(w, err.Error(), http.StatusMisdirectedRequest)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})))
}
