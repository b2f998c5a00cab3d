package tidy

// Package is a row of the floor table: a package is one idea, said in one sentence without "and".
type Package struct {
	Path  string // relative to the module; "." is the root, "dir/*" every package in dir that has no row
	Floor int
	Says  string
	// Only, if set, are the floors that it may import beside the root, where the rule "all that is
	// below" would allow too much.
	Only []int
	// Siblings are packages of its own floor that it may import.
	Siblings []string
}

// Floors is the table. Imports point strictly down, or to a named sibling. The root imports the
// standard library alone.
var Floors = []Package{
	{Path: ".", Floor: 0, Says: "The nouns: ids, names, versions, attributes, requests, error kinds."},
	{Path: "internal/typed", Floor: 0, Says: "Reads values as people type them."},
	{Path: "internal/bufpool", Floor: 0, Says: "Recycles byte buffers."},

	{Path: "disk", Floor: 1, Says: "Files as the engine needs them: a real disk, one in memory that can crash."},
	{Path: "volume/format", Floor: 1, Says: "The bytes of volumes on disk."},
	{Path: "checksum", Floor: 1, Says: "The digests that S3 clients send, computed while bytes stream by."},
	{Path: "cmap", Floor: 1, Says: "The cluster map as an immutable value."},
	{Path: "policy", Floor: 1, Says: "The policy language of AWS: documents read once, evaluated often."},
	{Path: "seal", Floor: 1, Says: "Small secrets, unreadable where they lie."},
	{Path: "sse", Floor: 1, Siblings: []string{"seal"}, Says: "The bytes of objects, encrypted where they are stored."},
	{Path: "merge", Floor: 1, Says: "One page of a list out of the pages of many sources."},
	{Path: "form", Floor: 1, Says: "What a browser posts to a bucket: fields, then a file."},
	{Path: "internal/archive", Floor: 1, Says: "The steps that change the archive state of a version."},
	{Path: "lifecycle", Floor: 1, Siblings: []string{"internal/archive"}, Says: "Which objects are due to go by the rules of their bucket."},
	{Path: "notify", Floor: 1, Says: "Tells webhooks what became of objects, at least once."},
	{Path: "internal/dates", Floor: 1, Says: "The date forms that S3 clients send."},
	{Path: "internal/strictxml", Floor: 1, Says: "Refuses XML that a decoder would partly ignore."},
	{Path: "hedge", Floor: 1, Says: "Asks several for one answer, the next where one is slow."},
	{Path: "internal/listen", Floor: 1, Says: "Keeps the ports of a node available to it."},
	{Path: "internal/requester", Floor: 1, Says: "Carries the identity of a client request to its events."},
	{Path: "internal/secretfile", Floor: 1, Siblings: []string{"internal/typed"}, Says: "Reads a secret from a file."},
	{Path: "internal/auditlog", Floor: 1, Says: "Stores who did what, as JSON lines in files of bounded size."},
	{Path: "internal/logring", Floor: 1, Says: "Keeps the most recent log messages in memory."},
	{Path: "internal/rpc", Floor: 1, Says: "Typed calls between nodes."},
	{Path: "internal/feed", Floor: 1, Siblings: []string{"cmap"}, Says: "One page of a change feed out of the parts of all homes."},
	{Path: "internal/compress", Floor: 1, Says: "Compresses the data that a rebalance moves between nodes."},
	{Path: "internal/block/pdu", Floor: 1, Says: "The framing of iSCSI."},
	{Path: "internal/block/scsi", Floor: 1, Says: "Presents a block device as a SCSI disk."},
	{Path: "internal/block/scsi/scsitest", Floor: 1, Siblings: []string{"internal/block/scsi"}, Says: "A block device in memory for tests."},
	{Path: "internal/budget", Floor: 1, Says: "Divides the resource limits of the process among its parts."},

	{Path: "health", Floor: 2, Says: "Which disks are sick, by their traffic, by probes, beside their peers."},
	{Path: "lease", Floor: 2, Says: "Who may serve, until when."},
	{Path: "judge", Floor: 2, Says: "Which nodes are down, out, or back."},
	{Path: "term", Floor: 2, Says: "The life of one primary's term."},
	{Path: "access", Floor: 2, Says: "Who may do what, by all that says so."},
	{Path: "internal/block/iscsi", Floor: 2, Says: "Serves SCSI disks to iSCSI initiators."},
	{Path: "internal/block/initiator", Floor: 2, Says: "A small iSCSI initiator for fault tests."},
	{Path: "internal/watch", Floor: 2, Says: "Live object events for connected clients."},
	{Path: "internal/tolerance", Floor: 2, Says: "How many failures a bucket survives, by what the targets hold."},
	{Path: "replica", Floor: 2, Says: "What the copies of a slot must know of each other for an answer to be final."},
	{Path: "shard", Floor: 2, Says: "The files of shards of coded sets on one mountpath."},
	{Path: "volume", Floor: 2, Says: "Objects on one disk: volumes, index, slot logs, recovery, vacuum."},

	{Path: "audit", Floor: 3, Says: "What is wrong with where everything lies, by what the targets say."},

	{Path: "mountpath", Floor: 3, Says: "The disks of a target: identity, health, capacity, which disk a slot lies on."},

	{Path: "auth", Floor: 4, Only: []int{1, 2}, Says: "Who asks: signatures, tokens, tickets."},
	{Path: "internal/gate", Floor: 4, Siblings: []string{"auth", "front"}, Says: "The store as one identity may use it."},
	{Path: "control", Floor: 4, Says: "The control state: buckets, keys, configuration, as versioned commands."},
	{Path: "internal/remote", Floor: 4, Siblings: []string{"control"}, Says: "Connects to the S3 endpoints that an administrator has defined."},
	{Path: "xact/job", Floor: 4, Siblings: []string{"control", "internal/remote"}, Says: "What a kind of job is written against."},
	{Path: "xact/internal/pack", Floor: 4, Siblings: []string{"control", "xact/job"}, Says: "Erasure-codes a bucket on all targets at once."},
	{Path: "xact/*", Floor: 4, Siblings: []string{"control", "internal/remote", "xact/*", "xact/internal/pack"}, Says: "One kind of job."},
	{Path: "xact", Floor: 4, Siblings: []string{"control", "xact/*"}, Says: "The job model: which kinds of jobs there are, what becomes of each."},
	{Path: "control/raftlog", Floor: 4, Says: "What Raft must find again on disk: its log with the snapshot before it."},
	{Path: "transport", Floor: 4, Siblings: []string{"transport/authority"}, Says: "Authenticated calls, streams of frames, passed-on requests between nodes."},
	{Path: "transport/authority", Floor: 4, Says: "The certificates by which the nodes of a cluster know each other."},
	{Path: "transport/join", Floor: 4, Says: "The handshake by which a node that knows the cluster's secret gets its credentials."},
	{Path: "front", Floor: 4, Only: []int{0, 1}, Says: "One HTTP port: requests off the socket, replies onto it."},
	{Path: "gossip", Floor: 4, Only: []int{1}, Says: "Hints among nodes: who is there, who is suspected, who has seen what."},
	{Path: "internal/nodestate", Floor: 4, Siblings: []string{"control", "transport"}, Says: "The control state as one node sees it."},
	{Path: "internal/nodenet", Floor: 4, Siblings: []string{"transport"}, Says: "Reaches other nodes by id."},
	{Path: "internal/discovery", Floor: 4, Siblings: []string{"transport/join"}, Says: "Asks the configured addresses which nodes are there."},
	{Path: "internal/bootstrap", Floor: 4, Siblings: []string{"transport/join", "internal/discovery"}, Says: "Lets nodes with the same list form exactly one cluster."},
	{Path: "internal/nodetest", Floor: 4, Siblings: []string{"control", "transport", "internal/nodestate", "internal/nodenet"}, Says: "A cluster in memory for the tests of a node's parts."},
	{Path: "internal/keyring", Floor: 4, Siblings: []string{"control"}, Says: "Opens the keys that the cluster secret wraps."},
	{Path: "internal/users", Floor: 4, Siblings: []string{"auth", "control", "internal/keyring"}, Says: "Resolves the users of the control state for requests."},

	{Path: "consensus", Floor: 5, Says: "One node's part in the agreement of the cluster: Raft, the primary's term, leases."},
	{Path: "courier", Floor: 5, Says: "Carries records, questions, answers between copies."},
	{Path: "coded", Floor: 5, Says: "A node's part in the coded sets of its cluster."},
	{Path: "target", Floor: 5, Says: "The storage role: read, write, delete, list."},
	{Path: "s3", Floor: 5, Says: "The S3 dialect, on a narrow store interface that it declares."},
	{Path: "proxy", Floor: 5, Says: "The gateway role: which node answers a request, how it gets there."},
	{Path: "everywhere", Floor: 5, Says: "The objects of all targets as one store."},
	{Path: "runner", Floor: 5, Says: "Does the jobs that the register gives to this node."},
	{Path: "api", Floor: 5, Siblings: []string{"api/client"}, Says: "The REST API: its wire types, its routes."},
	{Path: "api/client", Floor: 5, Says: "The portable Go client of the REST API."},
	{Path: "internal/dispatch", Floor: 5, Siblings: []string{"api", "coded", "runner", "target"}, Says: "Connects the job model to a node."},
	{Path: "admin", Floor: 5, Says: "The operator's port: metrics, health, profiles."},
	{Path: "internal/auditor", Floor: 5, Siblings: []string{"api"}, Says: "Conducts an audit of the cluster."},
	{Path: "internal/block", Floor: 5, Siblings: []string{"api", "internal/block/chunk"}, Says: "Makes a node the portal or the owner of block devices."},
	{Path: "internal/block/chunk", Floor: 5, Siblings: []string{"target"}, Says: "Stores the contents of block devices as objects."},
	{Path: "internal/catchup", Floor: 5, Says: "Lets a client use a changed bucket on any node at once."},
	{Path: "internal/console", Floor: 5, Says: "Serves the web console."},
	{Path: "internal/emptiness", Floor: 5, Says: "Decides whether a bucket is empty."},
	{Path: "internal/events", Floor: 5, Siblings: []string{"everywhere"}, Says: "Connects the changes of objects to those who follow them."},
	{Path: "internal/feedservice", Floor: 5, Siblings: []string{"target"}, Says: "Connects the change feed to a node."},
	{Path: "internal/frontend", Floor: 5, Siblings: []string{"everywhere", "proxy", "internal/local"}, Says: "Serves client requests under the node's lease."},
	{Path: "internal/handover", Floor: 5, Siblings: []string{"target"}, Says: "Carries the commit of an upload to the key's new home."},
	{Path: "internal/local", Floor: 5, Siblings: []string{"courier", "target"}, Says: "This node's target as requests reach it."},
	{Path: "internal/usage", Floor: 5, Siblings: []string{"internal/local", "target"}, Says: "Holds buckets to their quotas by what the targets count."},
	{Path: "internal/observe", Floor: 5, Siblings: []string{"api"}, Says: "Lets any node read what another has recorded about itself."},
	{Path: "internal/routing", Floor: 5, Siblings: []string{"everywhere", "proxy"}, Says: "Connects the gateway to the cluster."},

	{Path: "node", Floor: 6, Says: "Reads configuration, builds the parts, runs them; the only package that knows everybody."},

	{Path: "bench", Floor: 7, Says: "A load generator for any S3 endpoint."},
	{Path: "cli", Floor: 7, Siblings: []string{"bench", "drill", "internal/compare", "sim", "thrash"}, Says: "The commands."},
	{Path: "internal/compare", Floor: 7, Siblings: []string{"bench"}, Says: "Measures ais beside other S3 servers."},
	{Path: "cmd/ais", Floor: 7, Siblings: []string{"cli", "bench"}, Says: "A main of a few lines."},
	{Path: "sim", Floor: 7, Says: "A whole cluster in one goroutine under simulated faults, held to its rules."},
	{Path: "drill", Floor: 7, Says: "Jobs with their runners in one goroutine under faults, held to their rules."},
	{Path: "thrash", Floor: 7, Says: "A real cluster under load with faults, every answer held to what was written."},
	{Path: "integration", Floor: 7, Says: "Real processes, real ports, real clients."},
	{Path: "internal/compat", Floor: 7, Says: "Finds what a release provides that a later build lacks."},
	{Path: "internal/faultfs", Floor: 7, Says: "A mounted filesystem that fails on command."},
	{Path: "internal/mutants", Floor: 7, Says: "Takes rules out of the code to see that a test notices."},
	{Path: "internal/minioiam", Floor: 2, Says: "Translates MinIO's IAM export without granting more than MinIO did."},
	{Path: "internal/miniotest", Floor: 2, Says: "A real MinIO server for tests."},
	{Path: "internal/prereq", Floor: 1, Says: "What happens to a test whose prerequisite is missing."},
	{Path: "internal/testport", Floor: 1, Says: "Ports for the nodes that tests start."},
	{Path: "internal/tidy", Floor: 7, Says: "The house rules as a test."},
}
