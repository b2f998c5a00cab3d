package integration

import (
	"fmt"

	api "github.com/ais/ais/api/client"
)

// createWithUndo creates a bucket that frees nothing while a fixture is in use.
func (d *releaseData) createWithUndo(bucket string) {
	const longest = "3650d"
	d.configure("POST /v1/buckets", fmt.Sprintf(`{"name": %q, "undo": %q}`, bucket, longest))
	d.usage[bucket] = api.Usage{Retains: true}
}

// storeUndo takes a snapshot, changes every key, takes another, and rolls back to the first.
func (d *releaseData) storeUndo() {
	d.createWithUndo("undo")
	small, _ := d.put("/undo/small", 1000)
	large, _ := d.put("/undo/large", 200_000) // the rollback shares its extents
	d.configure("POST /v1/buckets/undo/snapshots", `{"name": "good"}`)
	overwritten, retained := d.putVersion("/undo/small")
	d.do("DELETE "+large.key, "")
	added, _ := d.put("/undo/added", 1000)
	d.configure("POST /v1/buckets/undo/snapshots", `{"name": "bad"}`)
	d.configure("POST /v1/buckets/undo/snapshots", `{"name": "removed"}`)
	d.configure("DELETE /v1/buckets/undo/snapshots/removed", "")
	d.fleet.awaitJob(d.fleet.nodes[0], startRollback(d.fleet, "undo", "good"), "is done", completed)
	d.expect(
		compatCall("GET "+small.key, "").wantContent(small),
		compatCall("GET "+large.key, "").wantContent(large),
		compatCall("GET "+added.key, "").wantStatus("404 NoSuchKey"),
		compatCall("DELETE "+retained, "").wantStatus("403"),
		compatCall("GET /undo--good/small", "").wantContent(small),
		compatCall("GET /undo--good/large", "").wantContent(large),
		compatCall("GET /undo--good/added", "").wantStatus("404 NoSuchKey"),
		compatCall("GET /undo--bad/small", "").wantContent(overwritten),
		compatCall("GET /undo--bad/large", "").wantStatus("404 NoSuchKey"),
		compatCall("GET /undo--bad/added", "").wantContent(added),
		compatCall("GET /undo--removed/small", "").wantStatus("404 NoSuchBucket"),
	)
	d.snapshot("GET /v1/buckets/undo", "undo = ")
	d.snapshot("GET /v1/buckets/undo/snapshots", "undo--bad")
	d.snapshot("GET /undo--bad?list-type=2", "Contents has length 2")
}

// storeRemoved removes a bucket with undo. Only a fixture brings it back, because that can be done once.
func (d *releaseData) storeRemoved() {
	d.createWithUndo("removed")
	v, _ := d.put("/removed/key", 1000)
	d.configure("POST /v1/buckets/removed/snapshots", `{"name": "kept"}`)
	d.configure("DELETE /v1/buckets/removed?force=true", "")
	d.expect(
		compatCall("GET "+v.key, "").wantStatus("404 NoSuchBucket"),
		compatCall("GET /v1/removed-buckets", "").wantFacts(`$.buckets[0].name = "removed"`),
	)
	d.steps = append(d.steps,
		compatCall("POST /v1/buckets/removed/undelete", "{}").wantStatus("200"),
		compatCall("GET "+v.key, "").wantContent(v),
		compatCall("GET /removed--kept/key", "").wantContent(v),
	)
}
