// Package serverimport moves a whole server into a cluster: buckets, their settings, and users.
//
//	remote ── Read ──┐
//	                 ├── Inventory ── Run ── Report
//	another reader ──┘
//
// Run uses only the public APIs, and leaves the objects to import jobs. Each step compares the cluster with the inventory, so
// a run that was killed is simply repeated. A bucket becomes writable in its last step, and no later run changes it. Users
// are in use from the first such bucket on, so a ledger in the cluster shows which of them a run must leave alone.
//
// Nobody gets access that the source did not give. What cannot be translated makes the result stricter, and is a Note.
package serverimport
